package dev.memdi.lua;

import dev.memdi.lua.OperatorExpression.Comparison;
import dev.memdi.lua.OperatorExpression.Comparison.Relation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the syntax tree by recursive descent. Errors and their lines are those of Lua 5.1. */
final class LuaParser {
  private static final int MAX_LEVELS = 200;

  /** Chains such as {@code a+b+c} are parsed in a loop, but evaluated by recursion. */
  private static final int MAX_HEIGHT = 1000;

  /** About what the registers of Lua hold. It bounds the memory that a call keeps uncharged. */
  private static final int MAX_VALUES = 250;

  private static final String TOO_DEEP = "chunk has too many syntax levels";
  private static final int UNARY_PRIORITY = 7;
  private static final Expression[] NO_EXPRESSIONS = {};
  private static final LuaBuiltin PACK = new LuaBuiltin("arg", LuaParser::pack);

  private final LuaState lua;
  private final LuaLexer lexer;
  private final LuaClosure.Source source;
  private FunctionScope scope;
  private int levels;

  LuaParser(LuaState lua, LuaLexer lexer, LuaClosure.Source source) {
    this.lua = lua;
    this.lexer = lexer;
    this.source = source;
    this.scope = new FunctionScope(lua, lexer, null, 0);
  }

  LuaClosure.Code parse() {
    scope.hasVarargs = true;
    Statement body = block();
    expect(LuaLexer.END);
    return new LuaClosure.Code(source, 1, 0, true, scope.slots, body);
  }

  private Statement block() {
    int top = scope.top();
    Statement block = statements();
    scope.forget(top);
    return block;
  }

  /** Their locals stay in scope. */
  private Statement statements() {
    descend();
    List<Statement> statements = new ArrayList<>();
    List<Integer> lines = new ArrayList<>();
    for (boolean wasLast = false; !wasLast && !isAtEndOfBlock(); accept(";")) {
      wasLast = lexer.is("return") || lexer.is("break");
      lines.add(lexer.line());
      statements.add(statement());
    }
    levels--;
    return new Statement.Sequence(statements.toArray(Statement[]::new), ints(lines));
  }

  private boolean isAtEndOfBlock() {
    return switch (lexer.kind()) {
      case "else", "elseif", "end", "until", LuaLexer.END -> true;
      default -> false;
    };
  }

  private Statement statement() {
    int line = lexer.line();
    if (accept("local")) {
      return accept("function") ? localFunction() : declaration();
    }
    if (accept("if")) {
      return ifStatement(line);
    }
    if (accept("for")) {
      return forStatement(line);
    }
    if (accept("function")) {
      return functionStatement(line);
    }
    if (accept("return")) {
      return new Statement.Return(
          isAtEndOfBlock() || lexer.is(";") ? NO_EXPRESSIONS : expressions());
    }
    if (accept("break")) {
      if (scope.loops == 0) {
        throw lexer.errorAtToken("no loop to break");
      }
      return new Statement.Break();
    }
    if (accept("repeat")) {
      return repeatStatement(line);
    }
    if (accept("while")) {
      Expression condition = expression();
      return new Statement.Loop(condition, loopBody("while", line), false);
    }
    if (accept("do")) {
      Statement block = block();
      close("end", "do", line);
      return block;
    }
    return callOrAssignment();
  }

  private Statement callOrAssignment() {
    Expression target = suffixed();
    if (target instanceof Expression.Call call) {
      return new Statement.CallStatement(call);
    }
    List<Expression.Variable> targets = new ArrayList<>();
    while (true) {
      if (!(target instanceof Expression.Variable variable)) {
        throw lexer.errorAtToken("syntax error");
      }
      targets.add(variable);
      checkLength(targets);
      if (!accept(",")) {
        break;
      }
      target = suffixed();
    }
    expect("=");
    Expression[] values = expressions();
    if (targets.size() == 1 && values.length == 1) {
      return new Statement.Assignment(targets.getFirst(), values[0], lexer.lastLine());
    }
    return new Statement.MultipleAssignment(
        targets.toArray(Expression.Variable[]::new), values, lexer.lastLine());
  }

  private Statement declaration() {
    List<String> names = names();
    Expression[] values = accept("=") ? expressions() : NO_EXPRESSIONS;
    return new Statement.Declaration(scope.declare(names), names.size(), values);
  }

  private Statement localFunction() {
    int line = lexer.line();
    String name = name();
    Statement declaration =
        new Statement.Declaration(scope.declare(List.of(name)), 1, NO_EXPRESSIONS);
    Statement assignment =
        new Statement.Assignment(scope.variable(name), function(false, lexer.line()), line);
    return new Statement.Sequence(
        new Statement[] {declaration, assignment}, new int[] {line, line});
  }

  private Statement functionStatement(int line) {
    Expression.Variable target = scope.variable(name());
    boolean isMethod = false;
    while (!isMethod && (lexer.is(".") || lexer.is(":"))) {
      isMethod = lexer.advance().kind().equals(":");
      target = checkHeight(field(target));
    }
    return new Statement.Assignment(target, function(isMethod, line), line);
  }

  private Statement ifStatement(int line) {
    List<Expression> conditions = new ArrayList<>();
    List<Statement> blocks = new ArrayList<>();
    do {
      conditions.add(expression());
      expect("then");
      blocks.add(block());
    } while (accept("elseif"));
    if (accept("else")) {
      blocks.add(block());
    }
    close("end", "if", line);
    return new Statement.If(conditions.toArray(NO_EXPRESSIONS), blocks.toArray(Statement[]::new));
  }

  private Statement repeatStatement(int line) {
    int top = scope.top();
    scope.loops++;
    Statement body = statements();
    scope.loops--;
    close("until", "repeat", line);
    Expression condition = expression();
    scope.forget(top);
    return new Statement.Loop(condition, body, true);
  }

  private Statement forStatement(int line) {
    List<String> names = names();
    Statement loop;
    int slot = scope.top();
    if (names.size() == 1 && accept("=")) {
      Expression first = expression();
      expect(",");
      Expression[] range = {
        first, expression(), accept(",") ? expression() : new Expression.Constant(1.0)
      };
      int lineOfDo = lexer.line();
      scope.declare(names);
      loop = new Statement.NumericFor(slot, range, loopBody("for", line), lineOfDo);
    } else {
      if (names.size() == 1 && !lexer.is("in")) {
        throw lexer.errorAtToken("'=' or 'in' expected");
      }
      expect("in");
      int lineOfSources = lexer.line();
      Expression[] sources = expressions();
      scope.declare(names);
      Statement body = loopBody("for", line);
      loop = new Statement.GenericFor(slot, names.size(), sources, body, lineOfSources);
    }
    scope.forget(slot);
    return loop;
  }

  private Statement loopBody(String opener, int line) {
    expect("do");
    scope.loops++;
    Statement body = block();
    scope.loops--;
    close("end", opener, line);
    return body;
  }

  private Expression function(boolean isMethod, int line) {
    FunctionScope outer = scope;
    scope = new FunctionScope(lua, lexer, outer, line);
    int parameters = parameters(isMethod);
    Statement body = statements();
    close("end", "function", line);
    if (scope.hasVarargs && !scope.usesVarargs) {
      Expression[] varargs = {new Expression.Varargs()};
      Expression[] packed = {
        new Expression.Call(new Expression.Constant(PACK), null, line, varargs, line)
      };
      Statement[] both = {new Statement.Declaration(parameters, 1, packed), body};
      body = new Statement.Sequence(both, new int[] {line, line});
    }
    Expression literal =
        new Expression.FunctionLiteral(
            new LuaClosure.Code(source, line, parameters, scope.hasVarargs, scope.slots, body),
            ints(scope.captures));
    scope = outer;
    return literal;
  }

  /** Declares them, and returns how many have a name. */
  private int parameters(boolean isMethod) {
    expect("(");
    if (isMethod) {
      scope.declare(List.of("self"));
    }
    for (boolean more = !lexer.is(")"); more; more = !scope.hasVarargs && accept(",")) {
      if (accept("...")) {
        scope.hasVarargs = true;
      } else if (lexer.is(LuaLexer.NAME)) {
        scope.declare(List.of(name()));
      } else {
        throw lexer.errorAtToken("<name> or '...' expected");
      }
    }
    expect(")");
    return scope.declare(scope.hasVarargs ? List.of("arg") : List.of());
  }

  /** As in Lua 5.0, a function that never says {@code ...} has them in the table {@code arg}. */
  private static Object pack(LuaState lua, LuaArgs args) {
    LuaTable table = lua.newTable(args.count(), 1);
    table.setAll(0, args.values);
    table.set("n", (double) args.count());
    return table;
  }

  private Expression[] expressions() {
    List<Expression> list = new ArrayList<>();
    do {
      list.add(expression());
      checkLength(list);
    } while (accept(","));
    return list.toArray(NO_EXPRESSIONS);
  }

  private Expression expression() {
    return expression(0);
  }

  /** Takes the operators that bind more strongly than {@code above}. */
  private Expression expression(int above) {
    descend();
    Expression left = lexer.is("not") || lexer.is("-") || lexer.is("#") ? unary() : simple();
    for (int priority; (priority = priority(lexer.kind())) > above; ) {
      String operator = lexer.advance().kind();
      boolean groupsRight = operator.equals("..") || operator.equals("^");
      left = checkHeight(binary(operator, left, expression(groupsRight ? priority - 1 : priority)));
    }
    levels--;
    return checkHeight(left);
  }

  private static int priority(String operator) {
    return switch (operator) {
      case "or" -> 1;
      case "and" -> 2;
      case "==", "~=", "<", "<=", ">", ">=" -> 3;
      case ".." -> 4;
      case "+", "-" -> 5;
      case "*", "/", "%" -> 6;
      case "^" -> UNARY_PRIORITY + 1;
      default -> 0;
    };
  }

  private Expression unary() {
    String operator = lexer.advance().kind();
    Expression operand = expression(UNARY_PRIORITY);
    return switch (operator) {
      case "not" -> new OperatorExpression.Not(operand);
      case "#" -> new OperatorExpression.Length(operand, lexer.lastLine());
      default ->
          operand instanceof Expression.Constant c && c.value instanceof Double number
              ? new Expression.Constant(-number)
              : new OperatorExpression.Arithmetic(
                  '~', operand, new Expression.Constant(0.0), lexer.lastLine());
    };
  }

  private Expression binary(String operator, Expression left, Expression right) {
    int line = lexer.lastLine();
    return switch (operator) {
      case "and", "or" -> new OperatorExpression.Logical(operator.equals("or"), left, right, line);
      case "==" -> new Comparison(Relation.EQUAL, left, right, line);
      case "~=" -> new Comparison(Relation.UNEQUAL, left, right, line);
      case "<" -> new Comparison(Relation.LESS, left, right, line);
      case "<=" -> new Comparison(Relation.AT_MOST, left, right, line);
      case ">" -> new Comparison(Relation.GREATER, left, right, line);
      case ">=" -> new Comparison(Relation.AT_LEAST, left, right, line);
      case ".." -> {
        Expression[] rest =
            right instanceof OperatorExpression.Concatenation chain
                ? chain.parts
                : new Expression[] {right};
        lua.step(rest.length);
        yield new OperatorExpression.Concatenation(
            Expression.join(new Expression[] {left}, rest), line);
      }
      default -> new OperatorExpression.Arithmetic(operator.charAt(0), left, right, line);
    };
  }

  private Expression simple() {
    return switch (lexer.kind()) {
      case LuaLexer.NUMBER, LuaLexer.STRING, "nil" ->
          new Expression.Constant(lexer.advance().value());
      case "true", "false" -> new Expression.Constant(lexer.advance().kind().equals("true"));
      case "{" -> table();
      case "function" -> {
        lexer.advance();
        yield function(false, lexer.line());
      }
      case "..." -> {
        if (!scope.hasVarargs) {
          throw lexer.errorAtToken("cannot use '...' outside a vararg function");
        }
        lexer.advance();
        scope.usesVarargs = true;
        yield new Expression.Varargs();
      }
      default -> suffixed();
    };
  }

  /** A name or parentheses, with all the indexes and calls that follow. */
  private Expression suffixed() {
    int line = lexer.line();
    Expression target;
    if (lexer.is(LuaLexer.NAME)) {
      target = scope.variable(name());
    } else if (accept("(")) {
      target = new Expression.Parentheses(expression());
      close(")", "(", line);
    } else {
      throw lexer.errorAtToken("unexpected symbol");
    }
    while (true) {
      checkHeight(target);
      if (accept(".")) {
        target = field(target);
      } else if (accept("[")) {
        Expression key = expression();
        expect("]");
        target = new Expression.Field(target, key, lexer.lastLine());
      } else if (accept(":")) {
        target = call(target, name());
      } else if (lexer.is("(") || lexer.is("{") || lexer.is(LuaLexer.STRING)) {
        target = call(target, null);
      } else {
        return target;
      }
    }
  }

  private Expression.Field field(Expression table) {
    return new Expression.Field(table, new Expression.Constant(name()), lexer.lastLine());
  }

  private Expression call(Expression target, @Nullable String method) {
    int lineBefore = lexer.lastLine();
    int line = lexer.line();
    Expression[] arguments;
    if (lexer.is("{") || lexer.is(LuaLexer.STRING)) {
      arguments = new Expression[] {simple()};
    } else if (!lexer.is("(")) {
      throw lexer.errorAtToken("function arguments expected");
    } else if (line != lineBefore) {
      throw lexer.errorAtToken("ambiguous syntax (function call x new statement)");
    } else {
      lexer.advance();
      arguments = lexer.is(")") ? NO_EXPRESSIONS : expressions();
      close(")", "(", line);
    }
    return new Expression.Call(target, method, lineBefore, arguments, line);
  }

  private Expression table() {
    int line = lexer.line();
    List<Expression> keys = new ArrayList<>();
    List<Expression> values = new ArrayList<>();
    List<Integer> lines = new ArrayList<>();
    expect("{");
    for (boolean more = true; more && !lexer.is("}"); more = accept(",") || accept(";")) {
      if (accept("[")) {
        keys.add(expression());
        expect("]");
        expect("=");
      } else if (lexer.is(LuaLexer.NAME) && lexer.kindAhead().equals("=")) {
        keys.add(new Expression.Constant(name()));
        expect("=");
      } else {
        keys.add(Expression.TableLiteral.NEXT_INDEX);
      }
      values.add(expression());
      lines.add(lexer.lastLine());
    }
    close("}", "{", line);
    return new Expression.TableLiteral(
        keys.toArray(NO_EXPRESSIONS), values.toArray(NO_EXPRESSIONS), ints(lines));
  }

  private List<String> names() {
    List<String> names = new ArrayList<>();
    do {
      names.add(name());
    } while (accept(","));
    return names;
  }

  private String name() {
    return expect(LuaLexer.NAME).text();
  }

  private boolean accept(String kind) {
    boolean found = lexer.is(kind);
    if (found) {
      lexer.advance();
    }
    return found;
  }

  private LuaLexer.Token expect(String kind) {
    if (!lexer.is(kind)) {
      throw lexer.errorAtToken("'" + kind + "' expected");
    }
    return lexer.advance();
  }

  private void close(String kind, String opener, int line) {
    if (!lexer.is(kind) && line != lexer.line()) {
      throw lexer.errorAtToken(
          "'" + kind + "' expected (to close '" + opener + "' at line " + line + ")");
    }
    expect(kind);
  }

  private void descend() {
    if (++levels > MAX_LEVELS) {
      throw lexer.error(TOO_DEEP);
    }
  }

  private void checkLength(List<? extends Expression> list) {
    if (list.size() > MAX_VALUES) {
      throw lexer.errorAtToken("function or expression too complex");
    }
  }

  private <E extends Expression> E checkHeight(E expression) {
    if (expression.height > MAX_HEIGHT) {
      throw lexer.error(TOO_DEEP);
    }
    return expression;
  }

  private static int[] ints(List<Integer> list) {
    int[] ints = new int[list.size()];
    Arrays.setAll(ints, list::get);
    return ints;
  }
}
