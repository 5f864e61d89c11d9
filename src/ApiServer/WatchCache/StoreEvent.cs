using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.WatchCache;

/// <summary>One change of an object, shared by all watches.</summary>
internal sealed class StoreEvent
{
    private readonly WatchEvent _change;

    // A bool? would be two fields without an order. On ARM, another watch could then see the flag without the value,
    // and skip the event.
    private volatile bool _isViewCompared;
    private bool _changesView;

    public StoreEvent(WatchEvent change, string? keyText = null)
    {
        _change = change;
        KeyText = keyText ?? System.Text.Encoding.UTF8.GetString(change.Current.Key.Span);
    }

    public string KeyText { get; }

    /// <summary>The object after the change is still as it was stored, and cannot be read.</summary>
    public bool IsEncrypted { get; private init; }

    /// <summary>Whether the object before the change was encrypted.</summary>
    public bool WasEncrypted { get; private init; }

    /// <summary>As the store sent it, but decrypted.</summary>
    public WatchEvent Change => _change;

    /// <summary>The revision of the change; deletions have a revision too.</summary>
    public Revision Revision => _change.Current.ModRevision;

    public bool IsDelete => _change.IsDelete;

    /// <summary>The object existed before the change.</summary>
    public bool HadObject => IsDelete || _change.Current.Version > 1;

    /// <summary>
    /// The object before the change is unknown, because the store was compacted at this very revision before the event
    /// was read.
    /// </summary>
    public bool LacksPrevious => HadObject && _change.Previous is null;

    /// <summary>
    /// The attributes of the object after the change. Null until a selector needed it, and for a deletion.
    /// </summary>
    public SelectorAttributes? Attributes { get; private set; }

    /// <inheritdoc cref="Attributes"/>
    public SelectorAttributes? PreviousAttributes { get; private set; }

    /// <summary>Set by <see cref="SelectorIndex.NodesOf"/>, which every node that resumes asks.</summary>
    public Tuple<string, string>? Nodes { get; set; }

    /// <summary>Memory that the event takes, or shares with others.</summary>
    public int Bytes =>
        _change.Current.Value.Length + (_change.Previous?.Value.Length ?? 0) + _change.Current.Key.Length;

    /// <summary>With bytes of its own: those of a batch would keep the whole batch in memory.</summary>
    /// <param name="log">If it has the object's previous change, the two events share those bytes.</param>
    public static StoreEvent CopyOf(WatchEvent change, EventLog? log = null, string? keyText = null)
    {
        byte[] key = change.Current.Key.ToArray();
        StoredValue Copy(StoredValue stored) => stored with { Key = key, Value = stored.Value.ToArray() };
        StoredValue? previous = change.Previous is { } old ? log?.FindValue(old) ?? Copy(old) : null;
        return new(new WatchEvent(change.IsDelete, Copy(change.Current), previous), keyText);
    }

    /// <summary>
    /// The object after the change; for a deletion its last state. The version is the event's revision.
    /// </summary>
    public StoredObject ObjectOf(ServedKind kind) =>
        new(kind, (IsDelete ? _change.Previous : _change.Current)?.Value ?? default, Revision);

    /// <summary>
    /// The object before the change, with the event's revision: what a watch reports as DELETED when the object stops
    /// matching its selector.
    /// </summary>
    public StoredObject PreviousOf(ServedKind kind) => new(kind, _change.Previous?.Value ?? default, Revision);

    /// <summary>An event from the store, decrypted as far as that is possible without waiting.</summary>
    public StoreEvent DecryptNow(IValueTransformer? transformer)
    {
        StoredValue? current = IsDelete ? _change.Current : transformer.DecryptNow(_change.Current);
        StoredValue? previous = _change.Previous is { } before ? transformer.DecryptNow(before) : null;
        return ReferenceEquals(current, _change.Current) && ReferenceEquals(previous, _change.Previous)
            ? this
            : new StoreEvent(new WatchEvent(IsDelete, current ?? _change.Current, previous ?? _change.Previous))
            {
                IsEncrypted = current is null,
                WasEncrypted = previous is null && _change.Previous is not null,
            };
    }

    /// <summary>A copy in which the parts that <see cref="DecryptNow"/> left encrypted are decrypted too.</summary>
    /// <param name="transformer">The one that was used then.</param>
    /// <param name="hasSelectors">Without selectors only a deletion needs the object before the change.</param>
    /// <param name="cancellation">Ends the wait for a key.</param>
    public async ValueTask<ApiResult<StoreEvent>> DecryptAsync(
        IValueTransformer transformer, bool hasSelectors, CancellationToken cancellation)
    {
        StoredValue? before = IsDelete || hasSelectors ? _change.Previous : null;
        Transformed current = IsEncrypted
            ? await transformer.DecryptAsync(_change.Current, cancellation)
            : new(_change.Current.Value);
        Transformed previous = WasEncrypted && before is not null
            ? await transformer.DecryptAsync(before, cancellation)
            : new(before?.Value ?? default);
        return (current.Error ?? previous.Error) is { } error
            ? InternalErrors.Of(error)
            : new StoreEvent(new WatchEvent(
                IsDelete,
                _change.Current with { Value = current.Value },
                before is null ? null : before with { Value = previous.Value }));
    }

    /// <summary>False if the kind's <see cref="WatchScope.View"/> is known to be the same before and after.</summary>
    public bool Changes(ServedKind kind, Func<StoredObject, StoredObject> view)
    {
        if (!_isViewCompared)
        {
            _changesView = HasOtherView(kind, view);
            _isViewCompared = true;
        }

        return _changesView;
    }

    /// <summary>Reads the attributes before and after. Safe for concurrent callers, which compute the same.</summary>
    public void ReadAttributes(ServedKind kind, AttributesReader reader)
    {
        if (IsEncrypted || WasEncrypted)
        {
            throw new ObjectFormatException("it is encrypted");
        }

        if (_change.Previous is { } previous)
        {
            PreviousAttributes ??= reader.Read(KeyText, new StoredObject(kind, previous.Value, previous.ModRevision));
        }

        if (!IsDelete)
        {
            Attributes ??= reader.Read(KeyText, ObjectOf(kind));
        }
    }

    private bool HasOtherView(ServedKind kind, Func<StoredObject, StoredObject> view)
    {
        try
        {
            return IsDelete || IsEncrypted || WasEncrypted || _change.Previous is not { } previous
                || !view(new StoredObject(kind, previous.Value, previous.ModRevision)).Value.Span
                    .SequenceEqual(view(ObjectOf(kind)).Value.Span);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // An unreadable object must not stop the watch cache. The watches report it.
            return true;
        }
    }
}
