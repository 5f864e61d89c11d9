using Keelson.ApiServer.Requests;
using Keelson.Etcd;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// Reads and writes the stored objects of a custom kind in one of its versions. Each object is stored in the storage
/// version of the time when it was written. Conversions that need a webhook happen before the synchronous methods are
/// called.
/// </summary>
internal sealed class CustomStorageCodec(KindDescription kind, CustomVersions versions) : StorageCodec(kind)
{
    private readonly KindDescription _metadata = PartialObjectMetadata.Describe(kind);

    public CustomVersions Versions => versions;

    public override bool Converts => versions.Converter is not null;

    public override KindDescription? FindVersion(string apiVersion) => versions.All.GetValueOrDefault(apiVersion);

    public override ValueTask<ApiResult<KubernetesObject>> ToVersionAsync(
        KubernetesObject value, KindDescription target, CancellationToken cancellation) =>
        versions.ConvertAsync((CustomObject)value, target, cancellation);

    public override async ValueTask<ApiResult<ReadOnlyMemory<byte>>> EncodeAsync(
        KubernetesObject value, CancellationToken cancellation)
    {
        ApiResult<KubernetesObject> stored =
            await versions.ConvertAsync((CustomObject)value, versions.Storage, cancellation);
        if (!stored.IsOK)
        {
            return stored.Error;
        }

        if (stored.Value == value)
        {
            return Encode(value);
        }

        // The storage version's defaults are added on reading, so that a changed default applies. Readers assume that
        // an object with the current shape has them already.
        KubernetesObject complete = stored.Value.Clone();
        ObjectDefaults.Apply(complete);
        return complete.DeepEquals(stored.Value) ? Encode(stored.Value) : Encode(stored.Value, shape: "");
    }

    /// <summary>The writer gets what the next reader will get, and a warning if the conversion lost a field.</summary>
    public override async ValueTask<ApiResult<ReadOnlyMemory<byte>>> ToResponseAsync(
        ReadOnlyMemory<byte> stored, KubernetesObject value, WriteRequest request)
    {
        if (!Converts || IsOwn(stored.Span))
        {
            return stored;
        }

        ApiResult<KubernetesObject> again = await DecodeAsync(stored, default, request.Cancellation);
        if (again.Value is CustomObject shown && FindLost(((CustomObject)value).Content, shown.Content) is { } lost)
        {
            request.Warnings?.Add(
                $"the conversion webhook lost {lost} on the way to {versions.Storage.ApiVersion} and back");
        }

        return again.IsOK ? Encode(again.Value) : again.Error;
    }

    public override async ValueTask<ApiResult<KubernetesObject>> DecodeAsync(
        ReadOnlyMemory<byte> stored, Revision revision, CancellationToken cancellation)
    {
        if (!Converts)
        {
            return Decode(stored.Span, revision);
        }

        ApiResult<IReadOnlyList<StoredValue>> own =
            await ConvertAsync(
                [new StoredValue { Key = default, Value = stored, ModRevision = revision }], cancellation);
        return own.IsOK ? Decode(own.Value[0].Value.Span, revision) : own.Error;
    }

    public override async ValueTask<ApiResult<IReadOnlyList<StoredValue>>> ConvertAsync(
        IReadOnlyList<StoredValue> values, CancellationToken cancellation)
    {
        StoredValue[] all = [.. values];
        (int Index, CustomObject? Item)[] others =
            [.. all.Select(ReadIfOther).Index().Where(static entry => entry.Item is not null)];
        if (others.Length == 0)
        {
            return all;
        }

        ApiResult<CustomObject[]> converted =
            await versions.Converter!.ConvertAsync([.. others.Select(static other => other.Item!)], Kind, cancellation);
        foreach (((int index, _), CustomObject value) in others.Zip(converted.Value ?? []))
        {
            all[index] = all[index] with { Value = Encode(value) };
        }

        return converted.IsOK ? all : converted.Error;
    }

    protected override KubernetesObject ReadForeign(ReadOnlySpan<byte> stored)
    {
        CustomObject value = versions.Read(stored);
        return value.Kind == Kind ? value
            : !Converts ? CustomVersions.Relabel(value, Kind)
            : throw new ObjectFormatException($"it is stored as {value.Kind}, which only a webhook makes a {Kind}");
    }

    /// <summary>
    /// Metadata is the same in all versions, so owners and namespaces are cleaned up without the webhook.
    /// </summary>
    protected override KubernetesObject ReadForeignMetadata(ReadOnlySpan<byte> stored)
    {
        try
        {
            var partial = (KubernetesObject)ObjectJson.Read(_metadata, stored);
            return new CustomObject(Kind) { Metadata = partial.Metadata };
        }
        catch (ObjectFormatException)
        {
            // The slower way drops malformed fields.
            return new CustomObject(Kind) { Metadata = versions.Read(stored).Metadata };
        }
    }

    /// <summary>The path of a field that has disappeared. Empty values do not count: Go's types drop them.</summary>
    private static string? FindLost(DocumentObject sent, DocumentObject? kept) => sent.Members
        .Select(pair => (pair.Value, kept?.Find(pair.Key)) switch
        {
            (DocumentObject members, var other) =>
                FindLost(members, other as DocumentObject) is { } below ? $"{pair.Key}.{below}" : null,
            (DocumentList { Elements: [] } or DocumentScalar { Text: "" or "0" or "false" or "null" }, _) => null,
            (_, var other) => other is null ? pair.Key : null,
        })
        .FirstOrDefault(static path => path is not null);

    /// <summary>Null if the value needs no webhook, or cannot be decoded: whoever uses it gets that error.</summary>
    private CustomObject? ReadIfOther(StoredValue stored)
    {
        try
        {
            if (!Converts || IsOwn(stored.Value.Span) || TypeMeta.Read(stored.Value.Span).ApiVersion == Kind.ApiVersion)
            {
                return null;
            }

            return versions.Read(stored.Value.Span);
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }
}
