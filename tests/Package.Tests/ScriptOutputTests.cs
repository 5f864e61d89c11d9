namespace Keelson.Package.Tests;

/// <summary>Goal: whoever waits for make sees how far it is, and nothing else.</summary>
public sealed class ScriptOutputTests
{
    [Test]
    public async Task Build_TellsItsProgress_AndKeepsErrorsAndItsExitCode()
    {
        // It is silent, in the middle of a line, until that has been noticed.
        string printed = await RunAsync("""
            told=$(mktemp)
            build() {
                printf '  Restored a.csproj\n  Keelson.Base -> '
                until grep -q still "$told"; do sleep 0.01; done
                printf '/out/Keelson.Base.dll\na.cs(1,1): error CS1002: ; expected'
                return 3
            }
            PROGRESS_SECONDS=0.05 with_progress build >"$told" || echo "exit $?" >>"$told"
            sed -E 's/^ *[0-9]+ s  //' "$told"
            rm "$told"
            """);
        Assert.That(
            printed.TrimEnd().Split('\n').Distinct(),
            Is.EqualTo(new[]
            {
                "still working", "compiled Keelson.Base", "a.cs(1,1): error CS1002: ; expected", "exit 3",
            }));
    }

    [Test]
    public async Task StatusLine_LongerThanTheTerminal_DoesNotWrap() =>
        Assert.That(
            await RunAsync("stty() { echo 24 11; }; COLUMNS=11 show_status 'm1 LEADER, m2 follower'"),
            Is.EqualTo("\r\e[Km1 LEADER,"));

    private static Task<string> RunAsync(string script) =>
        Shell.RunAsync(Shell.Repository, "bash", "-c", $"source eng/environment.sh\n{script}");
}
