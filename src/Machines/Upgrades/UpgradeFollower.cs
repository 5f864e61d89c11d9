using System.Text.Json;
using System.Threading.Channels;
using Keelson.Base;
using Keelson.Hosting;
using Keelson.Hosting.Life;
using Keelson.Hosting.Local;
using Keelson.Machines.Installation;
using Keelson.Machines.Status;

namespace Keelson.Machines.Upgrades;

/// <summary>
/// A running machine's part in an upgrade. A master's notice only wakes it: what it does is in the order that it reads
/// itself. It leaves every change of the program to the <see cref="UpgradeGuard"/>, which outlives it.
/// </summary>
internal sealed class UpgradeFollower(
    UpgradeTarget target, string directory, string name, MachineRole role, HostContext context)
{
    private const string Topic = "new program";

    private static readonly ExponentialBackoff Retries =
        new(RetryDelays.UntilOthersAct, RetryDelays.AfterLastingFailure);

    /// <summary>If the new program breaks its tunnels, a hidden node gets no notice that it should go back.</summary>
    private static readonly TimeSpan ReminderDelay = TimeSpan.FromMinutes(1);

    private readonly Troubles _troubles = new(directory, context.Warnings.WriteLine);
    private readonly UpgradeSource _source = new(directory, role, context.Time);
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private string? _noticed;

    /// <summary>Null unless a check is under way, which a restart begins again.</summary>
    private volatile UpgradeProgress? _checking;

    public string? Exclusion => target.Exclusion;

    public UpgradeProgress? Progress => Exclusion is null ? _checking ?? UpgradeFolder.ReadState()?.Progress : null;

    private TimeProvider Time => context.Time;

    private bool IsUpgrading => Exclusion is null && Directory.Exists(UpgradeFolder.Files);

    private GuardUnit Guard => new(Time);

    /// <param name="version">That of the plan.</param>
    public void Notify(string version)
    {
        if (Interlocked.Exchange(ref _noticed, version) != version)
        {
            _wake.Writer.TryWrite(true);
        }
    }

    /// <summary>Null if this machine does not have the file.</summary>
    public byte[]? ReadPiece(string hash, long offset) =>
        Exclusion is null ? UpgradeFolder.ReadPiece(hash, offset) : null;

    /// <param name="plans">Null on a node, which asks the masters.</param>
    public async Task RunAsync(UpgradeStore? plans, CancellationToken stop)
    {
        // The machine's start does not wait for this.
        await Task.Yield();
        ConvertRecord();
        if (IsUpgrading)
        {
            _wake.Writer.TryWrite(true);
        }

        TimeSpan never = Timeout.InfiniteTimeSpan;
        await using ITimer reminder = Time.CreateTimer(_ => _wake.Writer.TryWrite(true), null, never, never);
        while (await _wake.Reader.ReadAsync(stop))
        {
            for (TimeSpan delay = default; Exclusion is null && !await TryFollowAsync(plans, delay, stop);)
            {
                delay = Retries.After(delay);
                await Task.Delay(delay, Time, stop);
            }

            _troubles.Clear(Topic);
            ConvertRecord();
            if (IsUpgrading)
            {
                reminder.Change(ReminderDelay, never);
            }
        }
    }

    /// <summary>The release from before an upgrade needs its own files until the upgrade has ended.</summary>
    private void ConvertRecord()
    {
        if (!IsUpgrading)
        {
            MachineLife.In(directory).Convert(context.Warnings.WriteLine);
        }
    }

    /// <param name="waited">The pause since the last try.</param>
    /// <returns>False if it has to be tried again.</returns>
    private async Task<bool> TryFollowAsync(UpgradeStore? plans, TimeSpan waited, CancellationToken stop)
    {
        try
        {
            if (UpgradeFolder.ReadState() is { IsChanging: true })
            {
                await Guard.StartAsync();
                return false;
            }

            UpgradeOrder? order = plans is null
                ? await _source.ReadOrderAsync(name, stop)
                : (await plans.ReadAsync(stop)).Plan?.OrderFor(name);
            return await FollowAsync(order, stop);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            // The command shows the reason during a check, and the status once it lasts.
            _checking = _checking is { } progress ? progress with { Reason = exception.Message } : null;
            if (waited == Retries.Longest)
            {
                _troubles.Report(Topic, new Trouble(
                    Topic,
                    $"its part of the upgrade fails again and again: {exception.Message}",
                    "it goes on trying, and needs a master for that. If the masters' file is damaged, repeat "
                        + "`keelson upgrade` with the files"));
            }

            return false;
        }
    }

    private async Task<bool> FollowAsync(UpgradeOrder? order, CancellationToken stop)
    {
        UpgradeState? state =
            UpgradeFolder.ReadState() is { } known && known.Release.Id == order?.Release.Id ? known : null;
        switch (order, state)
        {
            case ({ Stage: UpgradeStage.Checking or UpgradeStage.Upgrading }, null):
                await PrepareAsync(order.Release, stop);
                return !order.HasTurn;
            case ({ Stage: UpgradeStage.Upgrading, HasTurn: true }, { Phase: UpgradePhase.Checked }):
                await BeginAsync(state);
                return false;
            case ({ Stage: UpgradeStage.Returning, HasTurn: true } or { Stage: UpgradeStage.Undone },
                { Phase: UpgradePhase.Upgraded, IsOver: false }):
                await UpgradeFolder.ChangeAsync(static now => now?.TurnBack(reason: null), Time);
                await Guard.StartAsync();
                return false;
            case (null or { Stage: UpgradeStage.Done or UpgradeStage.Undone }, _):
                return await FinishAsync();
            default:
                return true;
        }
    }

    private async Task PrepareAsync(Release release, CancellationToken stop)
    {
        if (_checking?.Id != release.Id)
        {
            _checking = new UpgradeProgress(release.Id, UpgradePhase.Checking, "");
        }

        if (!await EndGuardAsync())
        {
            throw new IOException("it is going back from an earlier upgrade");
        }

        var preparation = new UpgradePreparation(_source, Time) { FetchesAll = role == MachineRole.Master };
        UpgradeState result =
            await preparation.RunAsync(new(release, UpgradePhase.Checking, target.Program, directory), stop);
        await UpgradeFolder.ChangeAsync(_ => result, Time);
        _checking = null;
    }

    /// <summary>All that going back needs is durable before the state lets the guard change anything.</summary>
    private async Task BeginAsync(UpgradeState state)
    {
        try
        {
            FileReplacement.CopyProgram(state.Program, UpgradeFolder.Previous);
            if (state.Package is not null)
            {
                await new DebianPackage(Time).SaveAsync(UpgradeFolder.PreviousPackage);
            }

            await Guard.InstallAsync();
            bool hasNode = await new ServiceStart(directory, new HostContext(Time)).IsNodeReadyAsync(name);
            state = state with { Phase = UpgradePhase.Trying, Node = hasNode ? name : null };
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            state = state with { Phase = UpgradePhase.Refused, Reason = exception.Message };
        }

        await UpgradeFolder.ChangeAsync(_ => state, Time);
        if (state.IsChanging)
        {
            await Guard.StartAsync();
        }
    }

    private async Task<bool> FinishAsync()
    {
        _checking = null;
        if (!await EndGuardAsync())
        {
            return false;
        }

        UpgradeFolder.DeleteFiles();
        return true;
    }

    /// <returns>False if the guard has just begun to go back.</returns>
    private async Task<bool> EndGuardAsync()
    {
        if (UpgradeFolder.ReadState() is not null
            && await UpgradeFolder.ChangeAsync(static now => now?.End(), Time) is { IsChanging: true })
        {
            return false;
        }

        await Guard.RemoveAsync();
        return true;
    }
}
