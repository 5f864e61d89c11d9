using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Keeps fencing tokens from going back. A restored store has the revisions of its backup, and would give out the
/// later ones again. So the restore leaves a mark, and the first lock makes the revision jump past all that were lost.
/// </summary>
internal static class RevisionJump
{
    private const int RevisionField = 1;

    /// <summary>For a clock that is or was wrong.</summary>
    private const long DistanceMin = 1_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The name of the setting that exists from a restore until the jump.</summary>
    public static ReadOnlySpan<byte> Mark => "restored"u8;

    /// <summary>
    /// The jump leads to the time in microseconds. No store keeps up a million revisions a second, so that is also
    /// ahead of every earlier restore of the same backup.
    /// </summary>
    public static ProtoBuffer Encode(Revision current, DateTimeOffset now)
    {
        long byClock = (now - Epoch).Ticks / TimeSpan.TicksPerMicrosecond;
        var request = new ProtoBuffer();
        request.Int64(RevisionField, byClock > current.Value ? byClock : current.Value + DistanceMin);
        return request;
    }

    public static StoreError Apply(ReadOnlySpan<byte> request, WorkingState state, SettingsApplier settings)
    {
        var reader = new ProtoReader(request);
        long revision = reader.Next() && reader.Field == RevisionField ? reader.ReadInt64() : 0;
        if (reader.Malformed || revision is <= 0 or > long.MaxValue / 2)
        {
            return StoreError.Malformed;
        }

        // A restore to a revision that was skipped ends there.
        state.MoveTo(new Revision(Math.Max(state.Revision.Value, Math.Min(revision, state.LastRevision))));
        var removal = new ProtoBuffer();
        SettingsApplier.Write(removal, Mark, value: null);
        return settings.Apply(removal.Written);
    }
}
