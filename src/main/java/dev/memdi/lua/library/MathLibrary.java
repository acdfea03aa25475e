package dev.memdi.lua.library;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaBuiltin;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaNumbers;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/** The table {@code math}. */
final class MathLibrary {
  private static final int STEPS_OF_SERIES = 12;

  private MathLibrary() {}

  static LuaTable build() {
    return new LuaLibrary()
        .value("pi", Math.PI)
        .value("huge", Double.POSITIVE_INFINITY)
        .function("abs", (_, args) -> Math.abs(args.number(1)))
        .function("ceil", (_, args) -> Math.ceil(args.number(1)))
        .function("floor", (_, args) -> Math.floor(args.number(1)))
        .function("sqrt", (_, args) -> Math.sqrt(args.number(1)))
        .function("deg", (_, args) -> args.number(1) / (Math.PI / 180))
        .function("rad", (_, args) -> args.number(1) * (Math.PI / 180))
        .function("exp", series(Math::exp))
        .function("log", series(Math::log))
        .function("log10", series(Math::log10))
        .function("sin", series(Math::sin))
        .function("cos", series(Math::cos))
        .function("tan", series(Math::tan))
        .function("asin", series(Math::asin))
        .function("acos", series(Math::acos))
        .function("atan", series(Math::atan))
        .function("sinh", series(Math::sinh))
        .function("cosh", series(Math::cosh))
        .function("tanh", series(Math::tanh))
        .function("atan2", seriesOfTwo(Math::atan2))
        .function("pow", seriesOfTwo(LuaNumbers::power))
        .function("fmod", MathLibrary::remainder)
        .function("mod", MathLibrary::remainder)
        .function("modf", MathLibrary::modf)
        .function("frexp", MathLibrary::frexp)
        .function("ldexp", (_, args) -> Math.scalb(args.number(1), (int) args.integer(2)))
        .function("min", (_, args) -> extreme(args, false))
        .function("max", (_, args) -> extreme(args, true))
        .function("random", MathLibrary::random)
        .function("randomseed", MathLibrary::seed)
        .build();
  }

  private static LuaBuiltin.Body series(DoubleUnaryOperator function) {
    return (lua, args) -> {
      lua.step(STEPS_OF_SERIES);
      return function.applyAsDouble(args.number(1));
    };
  }

  private static LuaBuiltin.Body seriesOfTwo(DoubleBinaryOperator function) {
    return (lua, args) -> {
      lua.step(STEPS_OF_SERIES);
      return function.applyAsDouble(args.number(1), args.number(2));
    };
  }

  private static Object remainder(LuaState lua, LuaArgs args) {
    double dividend = args.number(1);
    double divisor = args.number(2);
    lua.step(4 + Math.max(0, Math.getExponent(dividend) - Math.getExponent(divisor)) / 4);
    return dividend % divisor;
  }

  private static Object modf(LuaState lua, LuaArgs args) {
    double number = args.number(1);
    double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
    double fraction = Double.isInfinite(number) ? 0 : number - whole;
    return LuaValues.several(whole, Math.copySign(fraction, number));
  }

  private static Object frexp(LuaState lua, LuaArgs args) {
    double number = args.number(1);
    if (number == 0 || !Double.isFinite(number)) {
      return LuaValues.several(number, 0.0);
    }
    int shift = Math.abs(number) < Double.MIN_NORMAL ? 64 : 0;
    int exponent = Math.getExponent(Math.scalb(number, shift)) - shift + 1;
    return LuaValues.several(Math.scalb(number, -exponent), (double) exponent);
  }

  private static Object extreme(LuaArgs args, boolean greatest) {
    double best = args.number(1);
    for (int i = 2; i <= args.count(); i++) {
      double number = args.number(i);
      best = (greatest ? number > best : number < best) ? number : best;
    }
    return best;
  }

  private static Object random(LuaState lua, LuaArgs args) {
    double fraction = lua.nextRandom();
    if (args.count() == 0) {
      return fraction;
    }
    if (args.count() > 2) {
      throw lua.error("wrong number of arguments");
    }
    int min = args.count() == 1 ? 1 : (int) args.integer(1);
    int greatest = (int) args.integer(args.count());
    if (min > greatest) {
      throw args.error(args.count(), "interval is empty");
    }
    return Math.floor(fraction * (greatest - (double) min + 1)) + min;
  }

  private static Object seed(LuaState lua, LuaArgs args) {
    lua.seedRandom((int) args.integer(1));
    return LuaValues.NONE;
  }
}
