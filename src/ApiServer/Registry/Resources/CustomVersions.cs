using Keelson.ApiServer.Requests;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>The versions of a custom kind, served or not: objects may be stored in any of them.</summary>
/// <param name="All">By apiVersion.</param>
/// <param name="Storage">The one in which objects are written.</param>
internal sealed record CustomVersions(IReadOnlyDictionary<string, KindDescription> All, KindDescription Storage)
{
    /// <summary>Null if only the apiVersion changes in a conversion.</summary>
    public IVersionConverter? Converter { get; init; }

    /// <summary>The same content under another apiVersion, pruned by that version's schema.</summary>
    public static CustomObject Relabel(CustomObject value, KindDescription target)
    {
        var json = new PooledBuffer();
        try
        {
            ObjectJson.Write(new JsonWriter(json), value);
            return (CustomObject)JsonDocumentReader.ReadStored(json.Written, target.ReadJson);
        }
        finally
        {
            json.Release();
        }
    }

    /// <summary>
    /// Decodes an object in the version in which it was stored, with today's defaults of that version.
    /// </summary>
    /// <exception cref="ObjectFormatException">The value is no object of this kind.</exception>
    public CustomObject Read(ReadOnlySpan<byte> stored)
    {
        string apiVersion = TypeMeta.Read(stored).ApiVersion;
        KindDescription kind = All.GetValueOrDefault(apiVersion) ?? (Converter is null
            ? Storage
            : throw new ObjectFormatException($"request to convert CR from an invalid group/version: {apiVersion}"));
        var value = (CustomObject)JsonDocumentReader.ReadStored(stored, kind.ReadJson);
        ObjectDefaults.Apply(value);
        return value;
    }

    public async ValueTask<ApiResult<KubernetesObject>> ConvertAsync(
        CustomObject value, KindDescription target, CancellationToken cancellation)
    {
        if (value.Kind.Version == target.Version || Converter is null)
        {
            return value.Kind == target ? value : Relabel(value, target);
        }

        ApiResult<CustomObject[]> converted = await Converter.ConvertAsync([value], target, cancellation);
        return converted.IsOK ? converted.Value[0] : converted.Error;
    }
}
