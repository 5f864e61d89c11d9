using Keelson.ApiServer.ChangeLog;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>A record with what its key says.</summary>
internal sealed record StoredChange(ChangedObject Object, long Time, Revision Revision, ChangeRecord Record)
{
    public DateTimeOffset Date => ChangeKey.ToDate(Time);

    /// <summary>Null if the record cannot be read.</summary>
    public static StoredChange? Of(ChangedObject changed, StoredValue stored) =>
        // A large record is completed by a second write, so only its creation has the revision of the change.
        ChangeRecord.Decode(stored.Value) is { } record
            ? new StoredChange(changed, ChangeKey.TimeIn(stored.Key.Span), stored.CreateRevision, record)
            : null;
}
