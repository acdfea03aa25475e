package dev.memdi.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.openqa.selenium.By;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.TimeoutException;
import org.openqa.selenium.WebDriver;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.support.ui.WebDriverWait;

/** A Chromium without a window, which reaches this machine only. */
final class Browser implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** It warns of the newest browsers. The field keeps the logger, and so its level. */
  private static final Logger SELENIUM = Logger.getLogger("org.openqa.selenium");

  private final WebDriver driver;

  private Browser(WebDriver driver) {
    this.driver = driver;
  }

  /** Starts a browser; the test is skipped if there is none. */
  static Browser start() {
    return start(Map.of());
  }

  /** Starts the browser of the user who has this home. */
  static Browser start(Path home) {
    return start(Map.of("HOME", home.toString()));
  }

  /** Makes a home whose user trusts the servers of a CA. */
  static Path homeThatTrusts(Path ca, Path home) throws IOException {
    String store = "sql:" + Files.createDirectories(home.resolve(".pki/nssdb"));
    Programs.run(Map.of(), List.of("certutil", "-d", store, "-N", "--empty-password"));
    Programs.run(
        Map.of(),
        List.of("certutil", "-d", store, "-A", "-t", "C,,", "-n", "memdi", "-i", ca.toString()));
    return home;
  }

  private static Browser start(Map<String, String> environment) {
    SELENIUM.setLevel(Level.SEVERE);
    Optional<Path> chromium = Programs.find("chromium");
    Optional<Path> chromedriver = Programs.find("chromedriver");
    assumeTrue(
        chromium.isPresent() && chromedriver.isPresent(),
        "there is no chromium here, or no chromedriver (Debian: chromium-driver)");
    ChromeOptions options = new ChromeOptions();
    options.setBinary(chromium.orElseThrow().toFile());
    options.addArguments(
        "--headless=new",
        "--no-sandbox", // root can't have one
        "--disable-gpu",
        "--window-size=1400,900",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--no-first-run",
        "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1");
    return new Browser(
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(chromedriver.orElseThrow().toFile())
                .usingAnyFreePort()
                .withEnvironment(environment)
                .build(),
            options));
  }

  void open(String address) {
    driver.get(address);
  }

  /** Opens an address in a tab of its own. Returns the name of the tab. */
  String openTab(String address) {
    driver.switchTo().newWindow(WindowType.TAB);
    driver.get(address);
    return driver.getWindowHandle();
  }

  /** Gives the current tab this width, also below the least width of a window. */
  void resize(int width) {
    ((ChromeDriver) driver)
        .executeCdpCommand(
            "Emulation.setDeviceMetricsOverride",
            Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
  }

  void turnTo(String tab) {
    driver.switchTo().window(tab);
  }

  /** Waits until the first element that matches has such a text, and returns the text. */
  String text(String selector, Predicate<String> expected) {
    String[] text = {""};
    until(
        selector,
        element -> {
          text[0] = element.getText();
          return expected.test(text[0]);
        });
    return text[0];
  }

  /** Waits until a text field has this content. */
  void awaitValue(String selector, String expected) {
    until(selector, element -> expected.equals(element.getDomProperty("value")));
  }

  /** Waits until the first element that matches can be clicked, and clicks it. */
  void click(String selector) {
    act(selector, element -> element.isDisplayed() && element.isEnabled(), WebElement::click);
  }

  /** Clicks twice at one point. The page has time to answer the first click, and may move. */
  void doubleClick(String selector) {
    act(
        selector,
        element -> element.isDisplayed() && element.isEnabled(),
        element -> {
          run("arguments[0].scrollIntoView({ block: 'nearest' })", element);
          new Actions(driver).click(element).pause(Duration.ofMillis(200)).click().perform();
        });
  }

  /** Replaces what is in a text field. */
  void type(String selector, String text) {
    act(
        selector,
        WebElement::isDisplayed,
        field -> {
          field.clear();
          field.sendKeys(text);
        });
  }

  /** Presses keys in the element that has the focus. */
  void press(CharSequence... keys) {
    driver.switchTo().activeElement().sendKeys(keys);
  }

  /** Whether an element comes to match within that time. */
  boolean appears(String selector, Duration time) {
    try {
      return new WebDriverWait(driver, time, Duration.ofMillis(50))
          .until(_ -> !all(selector).isEmpty());
    } catch (TimeoutException e) {
      return false;
    }
  }

  boolean isShown(String selector) {
    return all(selector).stream().anyMatch(WebElement::isDisplayed);
  }

  boolean isEnabled(String selector) {
    return driver.findElement(By.cssSelector(selector)).isEnabled();
  }

  List<WebElement> all(String selector) {
    return driver.findElements(By.cssSelector(selector));
  }

  Object run(String script, Object... arguments) {
    return ((JavascriptExecutor) driver).executeScript(script, arguments);
  }

  /** Does it again if the page replaces the element meanwhile, as a person would. */
  private void act(String selector, Predicate<WebElement> ready, Consumer<WebElement> action) {
    until(
        selector,
        element -> {
          boolean isReady = ready.test(element);
          if (isReady) {
            action.accept(element);
          }
          return isReady;
        });
  }

  private void until(String selector, Predicate<WebElement> condition) {
    var _ =
        new WebDriverWait(driver, PATIENCE, Duration.ofMillis(50))
            .ignoring(StaleElementReferenceException.class)
            .withMessage(
                () -> selector + " in: " + driver.findElement(By.tagName("body")).getText())
            .until(_ -> all(selector).stream().findFirst().filter(condition).orElse(null));
  }

  /** Closes all tabs but the first. */
  void closeTabs() {
    List<String> tabs = List.copyOf(driver.getWindowHandles());
    for (String tab : tabs.subList(1, tabs.size())) {
      driver.switchTo().window(tab).close();
    }
    driver.switchTo().window(tabs.getFirst());
  }

  @Override
  public void close() {
    driver.quit();
  }
}
