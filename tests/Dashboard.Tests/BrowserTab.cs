using PuppeteerSharp;

namespace Keelson.Dashboard.Tests;

/// <summary>A tab of the system's Chromium. It records script errors and requests that leave the dashboard.</summary>
internal sealed class BrowserTab(IBrowser browser, IPage page) : IAsyncDisposable
{
    private const int NarrowWidth = 360;
    private const int WideWidth = 1280;

    private const string Has =
        "(s, p) => [...document.querySelectorAll(s)].some(e => new RegExp(p, 's').test(e.innerText))";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public IPage Page => page;

    public System.Collections.Concurrent.ConcurrentQueue<string> Errors { get; } = [];

    public static async Task<BrowserTab> StartAsync()
    {
        string? program = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
            .Select(static folder => Path.Combine(folder, "chromium")).FirstOrDefault(File.Exists);
        Assume.That(program, Is.Not.Null, "needs chromium");
        IBrowser browser = await Puppeteer.LaunchAsync(new LaunchOptions
        {
            ExecutablePath = program,
            Timeout = (int)Patience.TotalMilliseconds,
            DefaultViewport = new ViewPortOptions { Width = WideWidth, Height = 800 },
            Args =
            [
                "--disable-gpu", "--disable-quic", "--disable-component-update",
                // No name is resolved, so Chromium's own services reach nobody.
                "--host-resolver-rules=\"MAP * ~NOTFOUND, EXCLUDE 127.0.0.1\"",
                // Chromium does not start as root with its sandbox.
                .. Environment.IsPrivilegedProcess ? ["--no-sandbox"] : (string[])[],
            ],
        });
        var tab = new BrowserTab(browser, await browser.NewPageAsync());
        tab.Page.PageError += (_, error) => tab.Errors.Enqueue(error.Message);
        tab.Page.Console += (_, line) =>
            tab.NoteIf(line.Message.Text.Contains("Content Security", StringComparison.Ordinal), line.Message.Text);
        tab.Page.Request += (_, sent) => tab.NoteIf(!new Uri(sent.Request.Url).IsLoopback, sent.Request.Url);
        return tab;
    }

    /// <summary>Opens a view, such as "#/pods".</summary>
    public Task GoAsync(string hash) => page.EvaluateFunctionAsync("hash => { location.hash = hash; }", hash);

    /// <summary>Waits until the text of some element matches.</summary>
    public Task SeeAsync(string selector, string pattern) => UntilAsync(selector, pattern, isThere: true);

    public Task MissAsync(string selector, string pattern = "") => UntilAsync(selector, pattern, isThere: false);

    /// <summary>
    /// Clicks the first element whose text matches. It is found and clicked in one step, because a live page may move
    /// it at any time.
    /// </summary>
    public Task ClickAsync(string selector, string pattern) => UntilAsync(selector, pattern, isThere: true, """
        (s, p) => {
          const found = [...document.querySelectorAll(s)].find(e => new RegExp(p, 's').test(e.innerText));
          found?.scrollIntoView({ block: 'center' });
          const box = found?.getClientRects()[0];
          const hit = box && document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2);
          const isOnTop = Boolean(hit && found.contains(hit));
          isOnTop && (found.focus(), found.click());
          return isOnTop;
        }
        """);

    /// <summary>What axe finds against WCAG AA in both colour schemes, and whatever overflows the window.</summary>
    public async Task<List<string>> AuditAsync()
    {
        string axe = Path.Combine(ManualPage.Root, "eng/page/node_modules/axe-core/axe.min.js");
        Assume.That(axe, Does.Exist, "needs the tools that eng/page.sh installs");
        if (!await page.EvaluateExpressionAsync<bool>("'axe' in window"))
        {
            await page.EvaluateExpressionAsync(await File.ReadAllTextAsync(axe) + ";0");
        }

        List<string> findings = [];
        foreach ((string scheme, int width) in new[] { ("dark", NarrowWidth), ("light", WideWidth) })
        {
            await ResizeAsync(width);
            await page.EmulateMediaFeaturesAsync(
                [new() { MediaFeature = MediaFeature.PrefersColorScheme, Value = scheme }]);
            findings.AddRange(await page.EvaluateExpressionAsync<string[]>($$"""
                axe.run({ runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'], preload: false })
                .then(result => [
                  ...result.violations.flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html}`)),
                  ...[document.documentElement, ...document.querySelectorAll('.card')]
                    .filter(box => box.scrollWidth > box.clientWidth + 1).map(box => `overflow: ${box.className}`),
                ].map(finding => `${location.hash} {{scheme}} ${finding}`))
                """));
        }

        return findings;
    }

    /// <summary>The pixels that its card would cut off in a narrow window if an element had another text.</summary>
    public async Task<int> MeasureOverflowAsync(string selector, string text)
    {
        await ResizeAsync(NarrowWidth);
        int overflow = await page.EvaluateFunctionAsync<int>(
            """
            (selector, text) => {
              const element = document.querySelector(selector);
              const [card, before] = [element.closest('.card'), element.firstChild.data];
              element.firstChild.data = text;
              const overflow = card.scrollWidth - card.clientWidth;
              element.firstChild.data = before;
              return overflow;
            }
            """,
            selector,
            text);
        await ResizeAsync(WideWidth);
        return overflow;
    }

    public async ValueTask DisposeAsync() => await browser.DisposeAsync();

    private Task ResizeAsync(int width) => page.SetViewportAsync(new ViewPortOptions { Width = width, Height = 800 });

    private void NoteIf(bool isError, string text)
    {
        if (isError)
        {
            Errors.Enqueue(text);
        }
    }

    private async Task UntilAsync(string selector, string pattern, bool isThere, string test = Has)
    {
        DateTime end = DateTime.UtcNow + Patience;
        while (await page.EvaluateFunctionAsync<bool>(test, selector, pattern) != isThere)
        {
            if (DateTime.UtcNow > end)
            {
                string text = await page.EvaluateExpressionAsync<string>("document.body.innerText");
                Assert.Fail($"{selector} with /{pattern}/ is {(isThere ? "not" : "still")} "
                    + $"there:\n{text}\n{string.Join('\n', Errors)}");
            }

            await Task.Delay(100);
        }
    }
}
