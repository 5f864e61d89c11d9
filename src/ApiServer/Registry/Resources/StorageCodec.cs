using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Requests;
using Keelson.Etcd;
using Keelson.Objects.Json;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// How objects of a kind are stored: as the JSON that clients receive, with two differences. The resourceVersion is
/// missing, because only the store knows it, and a hash of the kind's defaults ("shape") stands first. All values that
/// this server wrote therefore begin with the same bytes. A value that begins otherwise was written by another server
/// or under other defaults: it is decoded, completed with today's defaults and encoded again. Custom objects have the
/// hash first in their metadata, because they may have a field "shape" of their own.
/// </summary>
internal class StorageCodec
{
    /// <summary>
    /// A larger object is stored as protobuf, as kube-apiserver stores it. Escapes and base64 would otherwise take a
    /// valid object over the 1.5 MiB of a request to the store.
    /// </summary>
    private const int JsonBytesMax = 1_500_000;

    private static ReadOnlySpan<byte> VersionName => "\"resourceVersion\":\""u8;

    private readonly KindDescription _kind;
    private readonly ObjectView? _view;

    /// <summary>Beginning of a stored value, with the shape.</summary>
    private readonly byte[] _storedHead;

    /// <summary>Beginning of the response, without the shape.</summary>
    private readonly byte[] _servedHead;

    /// <param name="kind">The kind that clients receive.</param>
    /// <param name="view">Set if objects are stored as another kind.</param>
    public StorageCodec(KindDescription kind, ObjectView? view = null)
    {
        _kind = kind;
        _view = view;
        string names = $"\"kind\":\"{kind.Name}\",\"apiVersion\":\"{kind.ApiVersion}\",\"metadata\":{{";
        string shape = $"\"shape\":\"{kind.Shape}\",";
        _storedHead = Encoding.UTF8.GetBytes(kind.Custom is null ? $"{{{shape}{names}" : $"{{{names}{shape}");
        _servedHead = Encoding.UTF8.GetBytes($"{{{names}");
    }

    /// <summary>
    /// Objects that were stored in other versions need <see cref="ConvertAsync"/> before they are read.
    /// </summary>
    public virtual bool Converts => false;

    protected KindDescription Kind => _kind;

    /// <summary>
    /// The view for an older version of the kind: old clusters have objects that were stored in that version and never
    /// written since.
    /// </summary>
    public ObjectView? OlderView { get; set; }

    /// <summary>Encodes an object for the store, without its resourceVersion.</summary>
    public static ReadOnlyMemory<byte> Encode(KubernetesObject value) => Encode(value, value.Kind.Shape);

    /// <summary>Encodes with another shape, for an object that readers must complete.</summary>
    protected static ReadOnlyMemory<byte> Encode(KubernetesObject value, string shape)
    {
        var output = new PooledBuffer();
        var json = new JsonWriter(output);
        json.BeginObject();
        if (value is not CustomObject)
        {
            json.Property("\"shape\":"u8);
            json.Text(shape);
        }

        ObjectJson.WriteProperties(json, WithoutVersion(value));
        json.EndObject();
        byte[] stored = value is CustomObject ? WithShape(output.Written, shape) : output.Written.ToArray();
        output.Release();
        VerifiedValues.Add(stored);
        return stored;
    }

    /// <summary>The bytes that a write stores. A kind that is stored in another version may wait, or refuse.</summary>
    public virtual ValueTask<ApiResult<ReadOnlyMemory<byte>>> EncodeAsync(
        KubernetesObject value, CancellationToken cancellation) =>
        new(Encode(value) is { Length: <= JsonBytesMax } json ? json : EncodeProtobuf(value));

    /// <summary>The bytes for the response to a write, from those that it stores.</summary>
    /// <param name="stored">From <see cref="EncodeAsync"/>.</param>
    /// <param name="value">What the stored bytes were made from.</param>
    public virtual ValueTask<ApiResult<ReadOnlyMemory<byte>>> ToResponseAsync(
        ReadOnlyMemory<byte> stored, KubernetesObject value, WriteRequest request) => new(stored);

    /// <summary>The stored object that a write starts from; the reverse of <see cref="EncodeAsync"/>.</summary>
    /// <inheritdoc cref="Decode" path="/exception"/>
    public virtual ValueTask<ApiResult<KubernetesObject>> DecodeAsync(
        ReadOnlyMemory<byte> stored, Revision revision, CancellationToken cancellation) =>
        new(Decode(stored.Span, revision));

    /// <summary>The same values, as bytes that the other methods can read.</summary>
    public virtual ValueTask<ApiResult<IReadOnlyList<StoredValue>>> ConvertAsync(
        IReadOnlyList<StoredValue> values, CancellationToken cancellation) => new(values.ToArray());

    /// <summary>Whether a stored value is already what clients receive, except for its resourceVersion.</summary>
    public bool IsOwn(ReadOnlySpan<byte> stored) => stored.StartsWith(_storedHead) && stored[^1] == '}';

    /// <summary>Whether any release of Keelson wrote a value of a built-in kind.</summary>
    public static bool IsKeelsons(ReadOnlySpan<byte> stored) => stored.StartsWith("{\"shape\":"u8);

    /// <summary>
    /// What a write would lose of a value that another server stored. Null if nothing, and if the value cannot be
    /// decoded, which no write accepts. Custom objects are pruned by their schema, as in kube-apiserver.
    /// </summary>
    public LostFields? FindLostFields(ReadOnlySpan<byte> stored, KubernetesVersion served)
    {
        if (_view?.Stored is { } source)
        {
            return source.Codec.FindLostFields(stored, served);
        }

        if (_kind.Custom is not null || IsKeelsons(stored))
        {
            return null;
        }

        try
        {
            ReadOnlySpan<byte> content = OpenForeign(stored, out ObjectView? other);
            return LostFields.Find(
                other?.Served.Description ?? _kind, content, ObjectProtobuf.IsProtobuf(stored), served);
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }

    /// <summary>A version of this kind; null if it has none of that name.</summary>
    public virtual KindDescription? FindVersion(string apiVersion) =>
        _kind.ApiVersion == apiVersion ? _kind
        : OlderView?.Served.Description.ApiVersion == apiVersion ? OlderView.Served.Description
        : null;

    /// <summary>An object in a version from <see cref="FindVersion"/>. The two may share parts.</summary>
    public virtual ValueTask<ApiResult<KubernetesObject>> ToVersionAsync(
        KubernetesObject value, KindDescription target, CancellationToken cancellation) =>
        new(value.Kind == target ? value
            : target == _kind ? OlderView!.ToStored(value, before: null)
            : OlderView!.FromStored(value));

    /// <summary>Decodes a stored object.</summary>
    /// <exception cref="ObjectFormatException">The value is no object of this kind.</exception>
    public KubernetesObject Decode(ReadOnlySpan<byte> stored, Revision revision)
    {
        if (_view?.Stored is { } source)
        {
            return _view.FromStored(source.Codec.Decode(stored, revision));
        }

        KubernetesObject value =
            RequireName(IsOwn(stored) ? (KubernetesObject)ObjectJson.ReadOwn(_kind, stored) : ReadForeign(stored));
        value.Metadata.ResourceVersion = Text(revision);
        return value;
    }

    /// <summary>
    /// Decodes an object that is only read. It has no version, may lack managedFields, and shares parts with others.
    /// </summary>
    /// <inheritdoc cref="Decode" path="/exception"/>
    public KubernetesObject DecodeShared(ReadOnlySpan<byte> stored, SharedValues shared) => IsOwn(stored)
        ? RequireName((KubernetesObject)ObjectJson.ReadOwn(_kind, stored, new(SkipsManagedFields: true, shared)))
        : Decode(stored, default);

    /// <summary>Decodes the metadata of a stored object; managedFields and the rest may be missing.</summary>
    /// <inheritdoc cref="Decode" path="/exception"/>
    public KubernetesObject DecodeMetadata(ReadOnlySpan<byte> stored, Revision revision)
    {
        if (!IsOwn(stored))
        {
            return Decode(stored, revision);
        }

        var value = (KubernetesObject)ObjectJson.ReadMetadataOnly(_kind, Verify(stored));
        value.Metadata.ResourceVersion = Text(revision);
        return value;
    }

    /// <summary>Decodes the values that can be decoded: as in lists, the others count as missing.</summary>
    public List<T> DecodeReadable<T>(IEnumerable<StoredValue> values)
        where T : KubernetesObject
    {
        List<T> all = [];
        foreach (StoredValue stored in values)
        {
            try
            {
                all.Add((T)Decode(stored.Value.Span, stored.ModRevision));
            }
            catch (ObjectFormatException)
            {
                // Lists of the kind report it.
            }
        }

        return all;
    }

    /// <summary>
    /// An empty object in place of a value that cannot be decoded, with its metadata, or at least with its name.
    /// </summary>
    public KubernetesObject Salvage(StoredValue stored)
    {
        var value = (KubernetesObject)ObjectJson.Read(_kind, "{}"u8);
        try
        {
            ApiDocument partial = ObjectJson.Read(PartialObjectMetadata.Describe(_kind), stored.Value.Span);
            value.Metadata = ((KubernetesObject)partial).Metadata;
        }
        catch (ObjectFormatException)
        {
            // The key has the name.
        }

        string[] key = Encoding.UTF8.GetString(stored.Key.Span).Split('/');
        (value.Metadata.Namespace, value.Metadata.Name) = (_kind.IsNamespaced ? key[^2] : "", key[^1]);
        value.Metadata.ResourceVersion = Text(stored.ModRevision);
        ObjectDefaults.Apply(value);
        return value;
    }

    /// <summary>Decodes what table columns show of a stored object; the rest may be missing.</summary>
    /// <inheritdoc cref="Decode" path="/exception"/>
    public KubernetesObject DecodeForTable(ReadOnlySpan<byte> stored, Revision revision) =>
        _view is { HasStoredColumns: true, Stored: { } source } ? source.Codec.DecodeForTable(stored, revision)
        : _view?.Stored is null && _kind.Custom is null && IsOwn(stored)
            ? (KubernetesObject)ObjectJson.ReadForTable(_kind, Verify(stored))
        : Decode(stored, revision);

    /// <summary>Writes a stored object as clients receive it.</summary>
    /// <param name="revision">The revision of the object's last change.</param>
    /// <param name="isItem">The object is in a list, where built-in kinds say apiVersion and kind only once.</param>
    /// <exception cref="ObjectFormatException">The value is no object of this kind.</exception>
    public void Serve(JsonWriter json, ReadOnlySpan<byte> stored, Revision revision, bool isItem = false)
    {
        if (!IsOwn(stored))
        {
            ReadOnlyMemory<byte> own = Encode(Decode(stored, revision));
            Invariant.Require(own.Span.StartsWith(_storedHead));
            Serve(json, own.Span, revision, isItem);
            return;
        }

        Verify(stored);
        json.Raw(isItem && _kind.Custom is null ? "{\"metadata\":{"u8 : _servedHead);
        WriteVersion(json, revision);
        json.Raw(stored[_storedHead.Length..]);
    }

    /// <summary>Writes the fields of a stored object's protobuf message.</summary>
    /// <exception cref="ObjectFormatException">The value is no object of this kind.</exception>
    public void Serve(ProtoBuffer message, ReadOnlySpan<byte> stored, Revision revision)
    {
        ReadOnlySpan<byte> own = IsOwn(stored) ? Verify(stored) : Encode(Decode(stored, revision)).Span;
        // The time that a response takes must not depend on how much its Secret resembles another user's.
        RecentParts? recent = _kind == Objects.CoreV1.Secret.Definition ? null : RecentParts.TryTake();
        try
        {
            ObjectProtobuf.Convert(message, _kind, own, revision.Value, recent);
        }
        finally
        {
            recent?.GiveBack();
        }
    }

    /// <summary>Writes only the metadata, copied from the stored value.</summary>
    /// <exception cref="ObjectFormatException">The value is no object of this kind.</exception>
    public void ServeMetadata(JsonWriter json, ReadOnlySpan<byte> stored, Revision revision)
    {
        if (!IsOwn(stored))
        {
            ReadOnlyMemory<byte> own = Encode(RequireName(ReadForeignMetadata(stored)));
            Invariant.Require(own.Span.StartsWith(_storedHead));
            ServeMetadata(json, own.Span, revision);
            return;
        }

        Verify(stored);
        // The last brace of the head opens the metadata.
        int start = _storedHead.AsSpan().LastIndexOf((byte)'{');
        int end = start + JsonExtent.LengthOf(stored[start..]);
        json.BeginObject();
        WriteVersion(json, revision);
        json.Raw(stored[_storedHead.Length..end]);
    }

    /// <summary>An object of which at least the metadata is right.</summary>
    protected virtual KubernetesObject ReadForeignMetadata(ReadOnlySpan<byte> stored) => Decode(stored, default);

    protected virtual KubernetesObject ReadForeign(ReadOnlySpan<byte> stored)
    {
        ReadOnlySpan<byte> content = OpenForeign(stored, out ObjectView? other);
        KindDescription kind = other?.Served.Description ?? _kind;
        var value = (KubernetesObject)(ObjectProtobuf.IsProtobuf(stored)
            ? ObjectProtobuf.Read(kind, content)
            : ObjectJson.Read(kind, content));
        if (other is not null)
        {
            ApiResult<KubernetesObject> meant = other.ToStored(value, before: null);
            value = meant.IsOK ? meant.Value : throw new ObjectFormatException(meant.Error.Message);
        }

        ObjectDefaults.Apply(value);
        return value;
    }

    /// <summary>The protobuf message or the JSON of a value that another server stored.</summary>
    /// <param name="other">The view of the version in which it was stored; null for this kind's own.</param>
    private ReadOnlySpan<byte> OpenForeign(ReadOnlySpan<byte> stored, out ObjectView? other)
    {
        bool isProtobuf = ObjectProtobuf.IsProtobuf(stored);
        TypeMeta type = isProtobuf ? default : TypeMeta.Read(stored);
        ReadOnlySpan<byte> content = isProtobuf ? ObjectProtobuf.Open(stored, out type)
            : type.ApiVersion == BetaDefinition.ApiVersion ? BetaDefinition.ToV1(stored)
            : stored;
        other = OlderView?.Served.Description.ApiVersion == type.ApiVersion ? OlderView : null;
        return content;
    }

    /// <summary>Decodes a value with this server's head once, before it is first copied to a client.</summary>
    /// <inheritdoc cref="Decode" path="/exception"/>
    private ReadOnlySpan<byte> Verify(ReadOnlySpan<byte> own)
    {
        if (!VerifiedValues.Contains(own))
        {
            RequireJson(own);
            RequireName((KubernetesObject)ObjectJson.ReadOwn(_kind, own));
            VerifiedValues.Add(own);
        }

        return own;
    }

    /// <summary>The decoder of own values trusts the parts that it keeps as text, such as managed fields.</summary>
    private static void RequireJson(ReadOnlySpan<byte> own)
    {
        try
        {
            var reader = new Utf8JsonReader(own, new JsonReaderOptions { MaxDepth = int.MaxValue });
            reader.Read();
            reader.Skip();
        }
        catch (JsonException exception)
        {
            throw new ObjectFormatException(exception.Message);
        }
    }

    /// <summary>Any JSON object decodes as any kind, but one without a name is none of its objects.</summary>
    private static KubernetesObject RequireName(KubernetesObject value) =>
        value.Metadata.Name.Length > 0 ? value : throw new ObjectFormatException("it has no metadata.name");

    /// <summary>The result of a dry run has no version.</summary>
    private static string Text(Revision revision) =>
        revision.Value == 0 ? "" : revision.Value.ToString(CultureInfo.InvariantCulture);

    private static KubernetesObject WithoutVersion(KubernetesObject value)
    {
        KubernetesObject stored = value.ShallowClone();
        stored.Metadata.ResourceVersion = "";
        return stored;
    }

    private static ReadOnlyMemory<byte> EncodeProtobuf(KubernetesObject value)
    {
        var output = new ProtoBuffer();
        ObjectProtobuf.Write(output, WithoutVersion(value));
        return output.WrittenMemory;
    }

    private static byte[] WithShape(ReadOnlySpan<byte> custom, string shape)
    {
        int metadata = custom[1..].IndexOf((byte)'{') + 2;
        return [.. custom[..metadata], .. Encoding.UTF8.GetBytes($"\"shape\":\"{shape}\","), .. custom[metadata..]];
    }

    private static void WriteVersion(JsonWriter json, Revision revision)
    {
        if (revision.Value == 0)
        {
            return;
        }

        json.Raw(VersionName);
        json.Number(revision.Value);
        json.Raw("\","u8);
    }
}
