using System.Net;
using System.Text.RegularExpressions;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Installation;
using Keelson.Machines.Membership;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Files;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.Tools.Processes;
using Keelson.Tools.Units;

namespace Keelson.Tools.Setup;

/// <summary>
/// Runs in the place of a master or arbiter that is <see cref="RestoreHold">held</see>. It only listens at the peer
/// port for the end of the restore.
/// </summary>
internal sealed partial class HeldMachine(string directory, MachineFile machine)
{
    /// <summary>The setup stops this service, and so has to run outside it.</summary>
    private const string RejoinUnit = "keelson-rejoin.service";

    private readonly Systemctl _systemd = new(TimeProvider.System);
    private volatile bool _hasBegunRejoin;

    /// <summary>Every start of a master or arbiter calls this first.</summary>
    /// <param name="listen">The member's address and port.</param>
    /// <returns>The exit code; null if the machine is not held.</returns>
    public static async Task<int?> TryRunAsync(string directory, IPEndPoint listen)
    {
        _ = ReleaseAbandonedAsync(directory);
        if (RestoreHold.FindRestorer(directory) is not { } restorer || MachineFile.Find(directory) is not { } machine)
        {
            return null;
        }

        using var process = new ProcessHost("StoreServer", "warn");
        return await ToolRunner.RunAsync(async () =>
        {
            using IDisposable held = MachineLife.In(directory).Hold();
            Task serving = new MachineRequests(ArbiterFiles.PeerSecurityOf(directory, machine.IsArbiter)).ServeAsync(
                EndpointUrl.Https(listen), new HeldMachine(directory, machine).RespondAsync, process.Signals.Received);
            await Console.Out.WriteLineAsync(
                $"not serving: {restorer} restores the cluster from a backup. `keelson status` says what comes next");
            process.NotifyReady();
            _ = RestartWhenReleasedAsync(directory);
            await serving;
        });
    }

    [GeneratedRegex("^(sha256:)?[0-9a-f]{64}$")]
    private static partial Regex Digest();

    private async Task<byte[]?> RespondAsync(string path, CancellationToken cancellation)
    {
        switch (path.Split('/'))
        {
            case [MachineReport.Path]:
                return (await ReportAsync()).ToPage();
            case [RestoreHold.Path, RestoreHold.Begin, var hold]:
                RestoreHold.Add(directory, Finding.Printable(hold));
                return [];
            case [RestoreHold.Path, RestoreHold.End, .. var named]:
                RestoreHold.Release(directory, named.FirstOrDefault());
                return [];
            case [RestoreHold.Path, RestoreHold.Rejoin, var server, var token, var hash, var key]
                when IPText.TryParseEndPoint(server, out _) && JoinTokens.IsToken(token) && Digest().IsMatch(hash)
                    && Digest().IsMatch(key):
                await BeginRejoinAsync([server, "--token", token, "--ca-hash", hash, "--key", key], cancellation);
                return [];
            default:
                return null;
        }
    }

    /// <summary>The restoring machine releases it, or <c>keelson restore --abandon</c> does.</summary>
    private static async Task RestartWhenReleasedAsync(string directory)
    {
        while (MachineLife.In(directory).TryRead() is not { Holds: null })
        {
            await Task.Delay(RetryDelays.UntilOthersAct);
        }

        // The response to the release is still on its way.
        await Task.Delay(RetryDelays.UntilOthersAct);
        StopSignals.Restart("the restore was given up");
    }

    /// <summary>Returns once no master waits for a restore that was killed on this machine.</summary>
    private static async Task ReleaseAbandonedAsync(string directory)
    {
        var life = MachineLife.In(directory);
        if (life.TryRead() is not { Stopped: not null, Membership: { } machine })
        {
            return;
        }

        var requests = new MachineRequests(ArbiterFiles.PeerSecurityOf(directory, machine.IsArbiter));
        var stopped = new StoppedMasters(life, new OldMasters(requests.CallAsync).ReleaseAsync);
        for (bool isDone = false; !isDone; await Task.Delay(RetryDelays.AfterLastingFailure))
        {
            try
            {
                isDone = await stopped.ReleaseAbandonedAsync();
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                await Console.Error.WriteLineAsync($"the masters that a restore has stopped wait: {exception.Message}");
            }
        }
    }

    private async Task<MachineReport> ReportAsync()
    {
        MachineReport report = await OwnReport.ReadAsync(directory, machine.Name, machine.Role, TimeProvider.System);
        bool hasFailed = _hasBegunRejoin && !await IsRejoiningAsync();
        return report with
        {
            HeldBy = RestoreHold.Find(directory),
            VoteObstacle = "it has stopped for a restore",
            RejoinError = hasFailed ? $"its setup has failed; `journalctl -u {RejoinUnit}` there says why" : null,
        };
    }

    private async Task<bool> IsRejoiningAsync() =>
        await _systemd.ShowAsync(RejoinUnit, "ActiveState") is "active" or "activating";

    /// <summary>Types the line that a person would. The machine has passed its checks when it was set up.</summary>
    private async Task BeginRejoinAsync(string[] line, CancellationToken cancellation)
    {
        if (!Systemd.IsService || MachineRestore.FindSetUp() != directory)
        {
            throw new IOException("`keelson setup` has not installed it, so it cannot change its own command");
        }

        if (await IsRejoiningAsync())
        {
            if (_hasBegunRejoin)
            {
                return;
            }

            // That setup is for an earlier restore, and waits for a cluster that has stopped.
            await _systemd.StopAsync(RejoinUnit);
        }

        var own = new UnitPlan("join", []);
        await new Tool("systemd-run", TimeProvider.System).RunAsync(
            [
                // Without a description, systemd would write the whole line with its token into the journal.
                $"--unit={RejoinUnit}", "--description=Keelson rejoins a restored cluster", "--collect", "--quiet",
                .. own.Variables.Select(static variable => $"--setenv={variable}"), "--",
                .. own.Program, "setup", "join", .. line, $"--{machine.Role.Noun()}", SetupRecovery.RejoinFlag,
                "--ignore-checks",
            ],
            cancellation);
        _hasBegunRejoin = true;
    }
}
