using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// Makes a target hold the source's keys and leases: copies what exists, then repeats every change. Both can be etcd or
/// a Keelson store. After an error, a new mirror goes on where this one stopped.
/// </summary>
internal sealed class KeyMirror(IKeyValueStore source, IKeyValueStore target, MirrorOptions options)
{
    private const int NamedKeysMax = 5;
    private const int KeysPerReport = 10_000;
    private const string ReplaceAdvice =
        "with --replace its keys become those of the source, and what the source lacks is deleted";

    /// <summary>How long to wait for changes before checking the leases and whether to finish.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly MirroredLeases _leases = new(source, target, options);
    private readonly ReverseMirror _reverse = new(source, target, options.Keys);
    private MirrorTarget _target = new(target, default);
    private Revision _reached;
    private bool _isUpToDate;
    private bool _isDistinct;

    /// <summary>Whether the mirror begins at <see cref="MirrorOptions.Start"/>.</summary>
    private bool _isGiven;

    /// <summary>
    /// Returns when the target has what the source had: at the beginning or, with <see cref="MirrorOptions.Follows"/>,
    /// when <paramref name="finish"/> completed.
    /// </summary>
    /// <exception cref="MirrorException">A server refused or was not reached.</exception>
    public async Task<MirrorProgress> RunAsync(Task finish, CancellationToken cancellationToken)
    {
        bool isCopied = await ResumeAsync(cancellationToken);
        IReadOnlyList<ReadOnlyMemory<byte>> lost = await _leases.GrantAllAsync(cancellationToken);
        if (isCopied && await MayResumeAsync(cancellationToken))
        {
            await RestoreAsync(lost, cancellationToken);
        }
        else
        {
            await CopyAsync(cancellationToken);
        }

        if (options.Follows)
        {
            await FollowAsync(finish, cancellationToken);
        }

        return Progress();
    }

    /// <summary>Finds out where to resume. Returns whether the existing keys are already copied.</summary>
    private async Task<bool> ResumeAsync(CancellationToken cancellationToken)
    {
        using RangeReply now = await QuerySourceAsync(cancellationToken);
        _reverse.Since = now.Header.Revision;
        _target = new MirrorTarget(target, MirrorPosition.KeyOf(now.Header.Cluster, options.Keys));
        await _target.LoadAsync(cancellationToken);
        if (_target.Position is null && !options.Replaces)
        {
            await FindOlderPositionAsync(now.Header.Cluster, cancellationToken);
        }

        // A position from before the given revision is that of an earlier mirror.
        var given = new Revision(options.Start.Value - 1);
        _isGiven = options.Start.Value > 0 && !(_target.Position?.Revision >= given);
        if (_isGiven)
        {
            _target.ResumeFrom(new MirrorPosition(given, IsCopied: true));
        }

        _reached = _target.Position?.Revision ?? default;
        if (_target.Position is null && !options.Replaces)
        {
            await RequireEmptyAsync(cancellationToken);
        }

        if (!options.Follows && _target.Position is { IsCopied: true } && !options.Replaces)
        {
            throw new MirrorException(
                $"the target has everything up to revision {_reached} already; --replace copies again, and undoes what "
                + "was written there since");
        }

        return options.Follows && _target.Position is { IsCopied: true };
    }

    /// <summary>False if all keys have to be copied again.</summary>
    private async Task<bool> MayResumeAsync(CancellationToken cancellationToken)
    {
        using RangeReply now = await QuerySourceAsync(cancellationToken);
        long compared = 0;
        async Task PassAsync()
        {
            await RestoreAsync(await _leases.RenewAsync(cancellationToken), cancellationToken);
            if (++compared % KeysPerReport == 0)
            {
                options.Progress?.Report(
                    Progress() with { IsChecking = true, Compared = Math.Min(compared, now.Count), Total = now.Count });
            }
        }

        var check = new ResumeCheck(source, target, options.Keys, _isGiven ? null : _target.Authorship, PassAsync);
        string? gap = await check.FindGapAsync(_reached, now.Header.Revision, cancellationToken);
        if (gap is not null && !options.Replaces)
        {
            throw new MirrorException(
                $"expected the target to have what the source had at revision {_reached}, but {gap}. The target may "
                + $"have the last copy of some keys, so save a backup of it; {ReplaceAdvice}");
        }

        return gap is null;
    }

    /// <summary>
    /// Older programs stored one position for all destinations of the same keys. It is this mirror's if the target has
    /// as many keys as the source had then.
    /// </summary>
    private async Task FindOlderPositionAsync(ClusterId cluster, CancellationToken cancellationToken)
    {
        MirrorKeys keys = options.Keys;
        byte[] older = MirrorPosition.KeyOf(cluster, keys with { TargetPrefix = keys.Prefix });
        if (await _target.ReadPositionAsync(older, cancellationToken) is not { IsCopied: true } position)
        {
            return;
        }

        RpcResult<RangeReply> then = await source.RangeAsync(
            new RangeCommand(keys.Source) { Revision = position.Revision, CountOnly = true }, cancellationToken);
        using RangeReply? reply = then.Value;
        long count = await _target.CountAsync(keys.Target, cancellationToken);
        if (count > 0 && count == reply?.Count)
        {
            _target.ResumeFrom(position);
        }
    }

    private async Task RequireEmptyAsync(CancellationToken cancellationToken)
    {
        long count = await _target.CountAsync(options.Keys.Target, cancellationToken);
        if (count > 0)
        {
            throw new MirrorException($"the target has {count} keys already; {ReplaceAdvice}");
        }
    }

    private async Task CopyAsync(CancellationToken cancellationToken)
    {
        if (_target.Position is not null && !options.Replaces)
        {
            await RequireOnlyOwnAsync(cancellationToken);
        }

        using RangeReply now = await QuerySourceAsync(cancellationToken);
        _reached = now.Header.Revision;
        await _target.WriteAsync([], new MirrorPosition(_reached, IsCopied: false), cancellationToken);
        await RequireDistinctAsync(cancellationToken);
        var batch = new ChangeBatch(options.OperationsMax);
        long compared = 0;
        await foreach ((TxnOperation? change, _, StoredValue? old) in CompareAsync(_reached, cancellationToken))
        {
            if (await IsForeignAsync(change, old, cancellationToken))
            {
                throw RefusalOf([old!], count: 1);
            }

            // A key that only the target has is no part of the total.
            if (change is not TxnOperation.DeleteRange)
            {
                compared++;
            }

            // A large copy takes longer than many leases live.
            await RestoreAsync(await _leases.RenewAsync(cancellationToken), cancellationToken);
            if (change is not null && !batch.HasCapacityFor(1, ChangeBatch.SizeOf(change)))
            {
                await WriteAsync(batch.Take(), null, cancellationToken);
                options.Progress?.Report(Progress() with { Compared = compared, Total = now.Count });
            }

            if (change is not null)
            {
                batch.Add(change);
            }
        }

        await WriteAsync(batch.Take(), _reached, cancellationToken);
        options.Progress?.Report(Progress() with { Compared = compared, Total = now.Count });
    }

    /// <summary>Looks before anything is changed: clients may have moved to the target in the meantime.</summary>
    private async Task RequireOnlyOwnAsync(CancellationToken cancellationToken)
    {
        List<StoredValue> named = [];
        long count = 0;
        await foreach ((TxnOperation? change, _, StoredValue? old) in CompareAsync(default, cancellationToken))
        {
            if (await IsForeignAsync(change, old, cancellationToken) && ++count <= NamedKeysMax)
            {
                named.Add(old!);
            }
        }

        if (count > 0)
        {
            throw RefusalOf(named, count);
        }
    }

    private IAsyncEnumerable<KeyComparison> CompareAsync(Revision revision, CancellationToken cancellationToken) =>
        KeyDifference.FindAsync(source, revision, target, options.Keys, cancellationToken);

    /// <summary>Whether the change would destroy, without permission, a value that may be somebody else's.</summary>
    private async ValueTask<bool> IsForeignAsync(
        TxnOperation? change, StoredValue? old, CancellationToken cancellationToken) =>
        !options.Replaces && change is not null && old is not null
        && !await _target.Authorship.IsOwnAsync(old, cancellationToken);

    private static MirrorException RefusalOf(List<StoredValue> named, long count)
    {
        string keys = string.Join(", ", named.Select(static value => Encoding.UTF8.GetString(value.Key.Span)));
        string rest = count > named.Count ? $" and {count - named.Count} more" : "";
        return new MirrorException(
            "the target has keys that differ from the source, and that this mirror is not known to have written: "
            + $"{keys}{rest}; {ReplaceAdvice}");
    }

    private async Task FollowAsync(Task finish, CancellationToken cancellationToken)
    {
        var command = new WatchCommand(options.Keys.Source)
        {
            Start = _reached.Next(),
            ProgressNotify = true,
            ProgressInterval = PollInterval,
        };
        await using var watch = new WatchReader(source, command, options.Time, cancellationToken);
        Revision? end = null;
        for (bool isCreated = false; end is null || _reached < end;)
        {
            if (await watch.TryReadAsync(PollInterval) is { } reply)
            {
                // The first reply only says that the watch exists.
                await TakeAsync(reply, isCreated, cancellationToken);
                isCreated = true;
            }

            if (_isUpToDate)
            {
                await _target.RequireUnchangedAsync(cancellationToken);
            }

            await RestoreAsync(await _leases.RenewAsync(cancellationToken), cancellationToken);
            if (end is null && finish.IsCompleted)
            {
                using RangeReply last = await QuerySourceAsync(cancellationToken);
                end = last.Header.Revision;
            }
        }

        await _target.RequireUnchangedAsync(cancellationToken);
    }

    private async Task TakeAsync(WatchReply reply, bool isCreated, CancellationToken cancellationToken)
    {
        if (reply.End is { } end)
        {
            await GiveUpAsync(end, cancellationToken);
        }

        await _reverse.RequireNoneAsync(reply.Events, cancellationToken);
        _isUpToDate = reply.Events.Count == 0 && isCreated;
        bool keepsRevisions = options.KeepsRevisions && HasSameRevisions;
        foreach (MirrorStep step in ChangePlan.Make(
            reply.Events, options.Keys, options.OperationsMax, keepsRevisions))
        {
            await WriteAsync(step.Changes, step.Reached, cancellationToken);
            _reached = step.Reached ?? _reached;
            options.Progress?.Report(Progress());
        }

        if (_isUpToDate)
        {
            // Everything up to this revision was sent.
            _reached = new Revision(Math.Max(_reached.Value, reply.Header.Revision.Value));
            options.Progress?.Report(Progress());
        }
    }

    private async Task GiveUpAsync(RpcStatus end, CancellationToken cancellationToken)
    {
        if (end != EtcdErrors.Compacted)
        {
            throw MirrorException.Of("source", end);
        }

        await _target.WriteAsync([], new MirrorPosition(_reached, IsCopied: false), cancellationToken);
        throw new MirrorException(
            $"source: what happened after revision {_reached} is compacted; comparing all keys instead")
        {
            IsTransient = true,
        };
    }

    /// <summary>Writes keys again that ended with their lease at the target, but not at the source.</summary>
    private async Task RestoreAsync(IEnumerable<ReadOnlyMemory<byte>> lost, CancellationToken cancellationToken)
    {
        foreach (ReadOnlyMemory<byte> key in lost.Where(IsMirrored))
        {
            await foreach (StoredValue value in KeyPages.ReadAsync(
                source, KeyBounds.Single(key), default, "source", cancellationToken))
            {
                // A later change of the key is still to come, and will write it.
                if (value.ModRevision <= _reached)
                {
                    await WriteAsync([ChangePlan.Put(value, options.Keys)], null, cancellationToken);
                }
            }
        }
    }

    private bool IsMirrored(ReadOnlyMemory<byte> key) =>
        key.Span.StartsWith(options.Keys.Prefix.Span) && !MirrorPosition.IsKey(key);

    private async Task WriteAsync(
        IReadOnlyList<TxnOperation> changes, Revision? reached, CancellationToken cancellationToken)
    {
        await _leases.GrantAsync(changes, cancellationToken);
        MirrorPosition? position = reached is { } revision ? new MirrorPosition(revision, IsCopied: true) : null;
        if (changes.Count > 0 || position is not null)
        {
            await _target.WriteAsync(changes, position ?? _target.Position!, cancellationToken);
        }

        if (position is not null)
        {
            await RequireDistinctAsync(cancellationToken);
        }
    }

    /// <summary>Refuses to mirror a store onto itself, which would repeat its last change forever.</summary>
    private async ValueTask RequireDistinctAsync(CancellationToken cancellationToken)
    {
        bool mayReturn = options.Keys.TargetPrefix.Span.StartsWith(options.Keys.Prefix.Span);
        if (mayReturn && !_isDistinct && await _target.IsAtAsync(source, cancellationToken))
        {
            // The source may be a mirror's target itself and have such a position, but then it does not see this new
            // write.
            await _target.WriteAsync([], _target.Position!, cancellationToken);
            if (await _target.IsAtAsync(source, cancellationToken))
            {
                throw new MirrorException(
                    "the target is the source, and would get its own changes for ever; --endpoints names the source");
            }
        }

        _isDistinct = true;
    }

    private async ValueTask<RangeReply> QuerySourceAsync(CancellationToken cancellationToken)
    {
        RpcResult<RangeReply> result = await source.RangeAsync(
            new RangeCommand(options.Keys.Source) { CountOnly = true }, cancellationToken);
        return result.Value ?? throw MirrorException.Of("source", result.Status);
    }

    /// <summary>True as long as nobody else writes to the target, if it began with the source's revision.</summary>
    private bool HasSameRevisions => _target.Revision == _reached;

    private MirrorProgress Progress() => new(_reached, _target.Written)
    {
        IsUpToDate = _isUpToDate,
        HasSameRevisions = HasSameRevisions,
    };
}
