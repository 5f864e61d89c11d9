using Keelson.Base;
using Keelson.NodeAgent.Files;

namespace Keelson.Machines.Installation;

/// <summary>The machine's service manager.</summary>
internal sealed class Systemctl(TimeProvider time)
{
    private const int TriesMax = 20;

    /// <summary>A service takes this long at most to end its pods.</summary>
    private static readonly TimeSpan JobTimeout = TimeSpan.FromMinutes(20);

    /// <summary>As sd_booted(3) finds out.</summary>
    public static bool IsRunning => Directory.Exists("/run/systemd/system");

    /// <summary>
    /// systemd is away for a moment whenever a package makes it run itself anew, so a call that does not reach it is
    /// repeated. Each of them may be made twice.
    /// </summary>
    /// <exception cref="IOException">systemctl failed.</exception>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var tool = new Tool("systemctl", time) { Timeout = JobTimeout };
        for (int tries = 1; ; tries++)
        {
            try
            {
                return await tool.RunAsync(arguments, CancellationToken.None);
            }
            catch (IOException exception) when (tries < TriesMax && IsRunning && LacksConnection(exception))
            {
                await Task.Delay(RetryDelays.UntilOthersAct, time);
            }
        }
    }

    /// <summary>A property of a unit, which need not exist.</summary>
    public async Task<string> ShowAsync(string unit, string property) =>
        (await RunAsync("show", "--value", "--property", property, unit)).Trim();

    public async Task<bool> IsInstalledAsync(string unit) => await ShowAsync(unit, "LoadState") == "loaded";

    /// <summary>One call gives all values, so they belong to one moment.</summary>
    public async Task<UnitActivity> ReadActivityAsync(string unit) =>
        UnitActivity.Parse(await RunAsync("show", "--property", UnitActivity.Properties, unit));

    /// <summary>Waits for the end of a unit, which need not exist.</summary>
    public async Task StopAsync(string unit)
    {
        if (await IsInstalledAsync(unit))
        {
            await RunAsync("stop", unit);
        }
    }

    /// <summary>Whether the machine is powering off or rebooting. False if systemd does not say.</summary>
    public async Task<bool> IsStoppingAsync()
    {
        try
        {
            return (await RunAsync("show", "--value", "--property", "SystemState")).Trim() == "stopping";
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>A unit's last lines; empty if there is no journal.</summary>
    public async Task<string> ReadLogAsync(string unit)
    {
        try
        {
            string log = await ReadMessagesAsync("--unit", unit, "--lines", "60");
            return string.Concat(
                log.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(static line => !IsAboutKeptProcess(line))
                    .TakeLast(8).Select(static line => $"{line}\n"));
        }
        catch (IOException)
        {
            return "";
        }
    }

    /// <summary>The last line of a unit whose process has exited with an error; null for any other unit.</summary>
    public async Task<string?> FindLastErrorAsync(string unit)
    {
        try
        {
            return await ShowAsync(unit, "Result") is "exit-code" or "start-limit-hit"
                && (await ReadMessagesAsync($"_SYSTEMD_UNIT={unit}", "--lines", "1")).Trim() is [_, ..] line
                ? line
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>At each restart systemd writes six such lines for wireguard-go, which is meant to stay.</summary>
    private static bool IsAboutKeptProcess(string line) =>
        line.Contains("Found left-over process", StringComparison.Ordinal)
        || line.Contains("usually indicates unclean termination", StringComparison.Ordinal)
        || line.Contains("remains running after unit stopped", StringComparison.Ordinal);

    /// <summary>systemctl has one exit code for all its failures, so its words decide.</summary>
    private static bool LacksConnection(IOException exception) =>
        exception.Message.Contains("connect", StringComparison.OrdinalIgnoreCase);

    private Task<string> ReadMessagesAsync(params string[] selection) => new Tool("journalctl", time)
        .RunAsync([.. selection, "--output", "cat", "--quiet", "--no-pager"], CancellationToken.None);
}
