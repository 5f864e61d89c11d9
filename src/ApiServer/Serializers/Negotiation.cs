using System.Collections.Concurrent;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// Selects the response format from the Accept header (apiserver, pkg/endpoints/handlers/negotiation/negotiate.go).
/// </summary>
internal sealed class Negotiation(TimeProvider time)
{
    private const string MetaGroup = "meta.k8s.io";

    /// <summary>
    /// Parsed headers are cached, but only this many and none longer: clients can send arbitrary ones.
    /// </summary>
    private const int CachedMax = 256;

    private const int CachedLengthMax = 512;

    /// <summary>The supported media types; the first is the default.</summary>
    private static readonly string[] Offered = [MediaRange.Json, MediaRange.Yaml, MediaRange.Protobuf];

    private static readonly string[] OfferedStreams =
        [$"{MediaRange.Json};stream=watch", $"{MediaRange.Protobuf};stream=watch"];

    private readonly ConcurrentDictionary<string, MediaRange[]> _known = new();

    /// <summary>Decides some cells of tables.</summary>
    public ServedFeatures Features { get; init; } = new(FeatureSet.Newest);

    /// <summary>All supported media types.</summary>
    public static IReadOnlyList<string> Types => Offered;

    /// <summary>The format of errors and other documents that are no objects; never fails.</summary>
    public static string ChooseType(string accept)
    {
        foreach (MediaRange range in MediaRange.Parse(accept))
        {
            if (range.Form.Length == 0 && Array.Find(Offered, range.Takes) is { } type)
            {
                return type;
            }
        }

        return MediaRange.Json;
    }

    /// <summary>Returns the first format in the client's order that is available.</summary>
    /// <param name="accept">The Accept header.</param>
    /// <param name="isStream">The response is a stream of events.</param>
    /// <param name="includeObject">How much of its object each table row includes.</param>
    public ApiResult<Serializer> Choose(string accept, bool isStream, string includeObject) =>
        Choose(accept, new ResponseShape(isStream), includeObject);

    /// <inheritdoc cref="Choose(string, bool, string)"/>
    public ApiResult<Serializer> Choose(string accept, ResponseShape shape, string includeObject)
    {
        MediaRange[] ranges = Read(accept);
        // The routes of built-in kinds refuse an unknown type in their own words.
        if (!shape.HasNoProtobuf && !Array.Exists(ranges, static range => range.IsAny || Offered.Contains(range.Type)))
        {
            return StatusErrors.NotAcceptable(
                shape.IsStream || shape.IsList == true ? [.. Offered, .. OfferedStreams] : Offered);
        }

        foreach (MediaRange range in ranges)
        {
            foreach (string type in Offered)
            {
                if (!range.Takes(type) || !CanHave(range, type, shape))
                {
                    continue;
                }

                if (shape.IsList is { } isList && range.Form == MetadataSerializer.FormOf(!isList))
                {
                    return StatusErrors.NoSuchForm(
                        $"you requested {range.Form}, but the requested object is {(isList ? "" : "not ")}a list");
                }

                if (range.Form == TableSerializer.Form && !TableSerializer.CanInclude(includeObject))
                {
                    return StatusErrors.BadRequest(
                        "Unable to convert to Table as requested: includeObject: Invalid value: "
                        + $"\"{includeObject}\": must be 'Metadata', 'Object', 'None', or empty");
                }

                return Create(range, type, includeObject, Array.Exists(ranges, other => IsJsonFallback(other, range)));
            }
        }

        // Upstream first chooses a format as for a list, and only then one that can be streamed.
        ResponseShape whole = shape with { IsStream = false };
        bool isOnlyForLists =
            Array.Exists(ranges, range => range.Takes(MediaRange.Yaml) && CanHave(range, MediaRange.Yaml, whole));
        return StatusErrors.NoSuchForm(isOnlyForLists ? OfferedStreams : Offered);
    }

    /// <summary>Parses a header, or takes the result from the cache.</summary>
    private MediaRange[] Read(string accept)
    {
        if (_known.TryGetValue(accept, out MediaRange[]? known))
        {
            return known;
        }

        MediaRange[] ranges = [.. MediaRange.Parse(accept)];
        if (accept.Length <= CachedLengthMax && _known.Count < CachedMax)
        {
            _known.TryAdd(accept, ranges);
        }

        return ranges;
    }

    /// <summary>Whether a client that asked for protobuf also accepts the same form as JSON.</summary>
    private static bool IsJsonFallback(MediaRange other, MediaRange range) =>
        other.TakesJson && other.Form == range.Form && other.Version == range.Version;

    private static bool CanHave(MediaRange range, string type, ResponseShape shape)
    {
        if ((shape.IsStream && type == MediaRange.Yaml) || range.Stream is not ("" or "watch"))
        {
            return false;
        }

        bool isMeta = range.Group == MetaGroup && range.Version is "v1" or "v1beta1";
        return range.Form switch
        {
            "" => type != MediaRange.Protobuf || !shape.HasNoProtobuf,
            TableSerializer.Form => isMeta && type != MediaRange.Protobuf && !shape.HasNoTable,
            MetadataSerializer.Form or MetadataSerializer.ListForm => isMeta,
            _ => false,
        };
    }

    private Serializer Create(MediaRange range, string type, string includeObject, bool takesJson)
    {
        string apiVersion = $"{MetaGroup}/{range.Version}";
        Serializer json = range.Form switch
        {
            "" => new ObjectJsonSerializer(),
            TableSerializer.Form =>
                new TableSerializer(time, apiVersion, includeObject) { Features = Features.Current },
            _ => new MetadataSerializer(apiVersion),
        };
        Serializer chosen = type switch
        {
            MediaRange.Yaml => new ObjectYamlSerializer(json),
            MediaRange.Protobuf => new ObjectProtobufSerializer(range.Form.Length == 0
                ? new ObjectMessages()
                : new MetadataMessages(apiVersion))
            {
                Fallback = takesJson ? json : null,
            },
            _ => json,
        };
        chosen.IsMetadataOnly = json is MetadataSerializer;
        return chosen;
    }
}
