using Keelson.Hosting;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Machines.Upgrades;

/// <summary>
/// A running machine's part in an upgrade. It leaves every change of the program to the <see cref="UpgradeGuard"/>,
/// which outlives it.
/// </summary>
internal sealed class UpgradeFollower(
    UpgradeTarget target, string directory, string name, MachineRole role, HostContext context)
{
    private const string Topic = "new program";

    private readonly Troubles _troubles = new(directory, context.Warnings.WriteLine);
    private readonly RolloutSource _source = new(directory, role, context.Time);
    private RolloutStore? _plans;

    /// <summary>Null unless a check is under way, which a restart begins again.</summary>
    private volatile RolloutProgress? _checking;

    private volatile Replacement? _replacement;

    public OrderLoop Loop => LazyInitializer.EnsureInitialized(
        ref field, () => new OrderLoop(Time) { Follow = FollowAsync, Rest = Rest, Failed = Report });

    public string? Exclusion => target.Exclusion;

    public RolloutProgress? Progress => Exclusion is null ? _checking ?? ReadState()?.Progress : null;

    private TimeProvider Time => context.Time;

    private bool IsUpgrading => Exclusion is null && Directory.Exists(UpgradeFolder.Files);

    private GuardUnit Guard => new(Time);

    /// <summary>Null if this machine does not have the file.</summary>
    public byte[]? ReadPiece(string hash, long offset) =>
        Exclusion is null ? UpgradeFolder.ReadPiece(hash, offset) : null;

    /// <param name="plans">Null on a node, which asks the masters.</param>
    public async Task RunAsync(RolloutStore? plans, CancellationToken stop)
    {
        // The machine's start does not wait for this.
        await Task.Yield();
        _plans = plans;
        if (Rest())
        {
            Loop.Wake();
        }

        await Loop.RunAsync(stop);
    }

    private bool Rest()
    {
        _troubles.Clear(Topic);
        if (!target.MayGoBack())
        {
            // The release from before an upgrade needs its own files until the upgrade has ended.
            MachineLife.In(directory).Convert(context.Warnings.WriteLine);
        }

        return IsUpgrading;
    }

    /// <summary>The command shows the reason during a check, and the status once it lasts.</summary>
    private void Report(string error, bool lasts)
    {
        _checking = _checking is { } progress ? progress with { Reason = error } : null;
        if (lasts)
        {
            _troubles.Report(Topic, new Trouble(
                Topic,
                $"its part of the upgrade fails again and again: {error}",
                "it keeps trying, and needs a master for that. If the masters' file is damaged, repeat "
                    + "`keelson upgrade` with the files"));
        }
    }

    private async Task<bool> FollowAsync(CancellationToken stop)
    {
        if (Exclusion is not null)
        {
            return true;
        }

        if (UpgradeFolder.ReadState() is { IsChanging: true })
        {
            await Guard.StartAsync();
            return false;
        }

        if (UpgradeFolder.ReadState() is { IsGuarded: true } && ReadState() is { IsGuarded: false })
        {
            // The guard must leave a program alone that somebody else has installed.
            await UpgradeFolder.ChangeAsync(now => now is null ? null : NoteReplacement(now), Time);
        }

        RolloutOrder? order = _plans is null
            ? await _source.ReadOrderAsync(name, stop)
            : (await _plans.ReadAsync(stop)).Plan?.OrderFor(name);
        return await FollowAsync(order, stop);
    }

    private async Task<bool> FollowAsync(RolloutOrder? order, CancellationToken stop)
    {
        UpgradeState? state = ReadState() is { } known && known.Release.Id == order?.Release.Id ? known : null;
        if (order is not null && state is not null && UpgradeRules.Follow(order, state, Time.GetUtcNow()) != state)
        {
            state = await RecordAsync(order, state);
            if (state is { IsChanging: true })
            {
                await Guard.StartAsync();
                return false;
            }
        }

        switch (UpgradeRules.Choose(order, state))
        {
            case UpgradeStep.Prepare:
                await PrepareAsync(order!.Release, stop);
                return !order.HasTurn;
            case UpgradeStep.Begin:
                await BeginAsync(state!);
                return false;
            case UpgradeStep.EndGuard:
                return await EndGuardAsync();
            case UpgradeStep.Finish:
                return await FinishAsync();
            default:
                return true;
        }
    }

    /// <summary>The guard learns of an order to go back only from the state, so a full disk must take that.</summary>
    private async Task<UpgradeState?> RecordAsync(RolloutOrder order, UpgradeState state)
    {
        UpgradeState? Follow(UpgradeState? now) =>
            now is null ? null : UpgradeRules.Follow(order, NoteReplacement(now), Time.GetUtcNow());

        try
        {
            return await UpgradeFolder.ChangeAsync(Follow, Time);
        }
        catch (IOException) when (state.IsGuarded)
        {
            UpgradeFolder.ShrinkReserve();
            return await UpgradeFolder.ChangeAsync(Follow, Time);
        }
    }

    private UpgradeState? ReadState() => UpgradeFolder.ReadState() is { } state ? NoteReplacement(state) : null;

    /// <summary>A machine that somebody has downgraded by hand must not pass for one that has the release.</summary>
    private UpgradeState NoteReplacement(UpgradeState state)
    {
        if (state.Phase != RolloutPhase.Upgraded)
        {
            return state;
        }

        // The guard restarts this process whenever it changes the program, so one look for each release is enough.
        if (_replacement is not { } known || known.Id != state.Release.Id)
        {
            _replacement = known = new(state.Release.Id, IsReplaced(state.Program));
        }

        return known.HasHappened ? UpgradeRules.Replace(state) : state;
    }

    private static bool IsReplaced(string program)
    {
        try
        {
            return File.Exists(UpgradeFolder.Next)
                ? !FileReplacement.AreEqual(program, UpgradeFolder.Next)
                : FileReplacement.AreEqual(program, UpgradeFolder.Previous);
        }
        catch (IOException)
        {
            // The upgrade has ended meanwhile, or somebody has deleted its files.
            return false;
        }
    }

    private async Task PrepareAsync(Release release, CancellationToken stop)
    {
        if (_checking?.Id != release.Id)
        {
            _checking = new RolloutProgress(release.Id, RolloutPhase.Checking, "");
        }

        if (!await EndGuardAsync())
        {
            throw new IOException("it is going back from an earlier upgrade");
        }

        var preparation = new UpgradePreparation(_source, Time) { FetchesAll = role == MachineRole.Master };
        UpgradeState result =
            await preparation.RunAsync(new(release, RolloutPhase.Checking, target.Program, directory), stop);
        await UpgradeFolder.ChangeAsync(_ => result, Time);
        _checking = null;
    }

    /// <summary>All that going back needs is durable before the state lets the guard change anything.</summary>
    private async Task BeginAsync(UpgradeState state)
    {
        try
        {
            FileReplacement.CopyProgram(state.Program, UpgradeFolder.Previous);
            FileReplacement.CopyProgram(state.Program, UpgradeFolder.SpareOf(state.Program));
            long reserve = UpgradeFolder.ReserveBytes;
            if (state.Package is not null)
            {
                await new DebianPackage(Time).SaveAsync(UpgradeFolder.PreviousPackage);
                reserve += new FileInfo(UpgradeFolder.PreviousPackage).Length;
            }

            UpgradeFolder.CreateReserve(reserve);
            await Guard.InstallAsync();
            bool hasNode = await new MachineHealth(directory, Time).FindNodeErrorAsync(name) is null;
            state = state with { Phase = RolloutPhase.Trying, Node = hasNode ? name : null };
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            state = state with { Phase = RolloutPhase.Refused, Reason = exception.Message };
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
        if (UpgradeFolder.ReadState() is { IsOver: false }
            && await UpgradeFolder.ChangeAsync(static now => now?.End(), Time) is { IsChanging: true })
        {
            return false;
        }

        await Guard.RemoveAsync();
        UpgradeFolder.EndGuard(target.Program);
        return true;
    }

    private sealed record Replacement(string Id, bool HasHappened);
}
