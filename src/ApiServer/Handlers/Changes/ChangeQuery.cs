using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>What a request asks of the change log.</summary>
/// <param name="Namespace">Empty for all namespaces and for cluster-scoped objects.</param>
/// <param name="Resource">As in <see cref="ChangedObject"/>; empty for all.</param>
/// <param name="Name">Empty for all objects.</param>
internal sealed record ChangeQuery(string Namespace, string Resource, string Name)
{
    public const string NoToken = "continue: expected the token of the previous page";

    private const int LimitDefault = 100;
    private const int LimitMax = 500;

    /// <summary>Null if the resource is not served, as after its definition was deleted.</summary>
    public ServedKind? Kind { get; private init; }

    /// <summary>A query for one object has all sources.</summary>
    public bool HasControllers { get; private init; }

    /// <summary>The oldest time that is wanted.</summary>
    public long Since { get; private init; }

    /// <summary>The place in the keys at which to begin.</summary>
    public string Position { get; private init; } = "";

    /// <summary>Set if objects are wanted as they were at a time, instead of their changes.</summary>
    public DateTimeOffset? At { get; private init; }

    /// <summary>Whether past objects are returned as YAML.</summary>
    public bool IsYaml { get; private init; }

    public int Limit { get; private init; }

    /// <summary>The user may not know of changes before this revision.</summary>
    public Revision First { get; init; }

    /// <summary>The namespace in which the user needs the right to the change log; empty for all.</summary>
    public string Scope => Object?.Scope ?? Namespace;

    public ChangedObject? Object => Name.Length == 0 ? null : new(Resource, Namespace, Name);

    public IReadOnlyList<ChangeSource> Sources => HasControllers ? ChangeKey.Sources : [ChangeSource.People];

    public static ApiResult<ChangeQuery> Read(ApiCall call, ServedKinds kinds)
    {
        try
        {
            return Parse(call, kinds);
        }
        catch (FormatException exception)
        {
            return StatusErrors.BadRequest(exception.Message);
        }
    }

    public static string TokenOf(string position) =>
        Convert.ToHexStringLower(System.Text.Encoding.UTF8.GetBytes(position));

    /// <summary>The first revision that both the right to the change log and another right reach.</summary>
    public Revision FirstOf(Revision readable) => readable > First ? readable : First;

    /// <summary>The change of an entry of an index; null if it is not asked for.</summary>
    public ChangeKey? Match(StoredValue entry) =>
        entry.CreateRevision >= First
        && ChangeKey.Read(entry.Key.Span) is { } change
        && (HasControllers || change.Source == ChangeSource.People)
        && (Namespace.Length == 0 || change.Object.Scope == Namespace)
        && (Resource.Length == 0 || change.Object.Resource == Resource)
        && (Name.Length == 0 || change.Object.Name == Name)
            ? change
            : null;

    private static ChangeQuery Parse(ApiCall call, ServedKinds kinds)
    {
        (string resource, string name) = (call.Query("resource"), call.Query("name"));
        ServedKind? kind = resource.Length == 0 ? null : ResourceNames.Find(kinds, resource);
        string space = kind is { Description.IsNamespaced: false } ? "" : call.Info.Namespace;
        string full = kind is null ? resource : ChangedObject.ResourceOf(kind.Description);
        (DateTimeOffset? at, string format) = (ReadTime(call, "at"), call.Query("format"));
        string? limitError = call.ReadNumber("limit", out long limit)?.Message;
        string? error =
            $"{resource}{name}{space}".Contains('/', StringComparison.Ordinal) ? "a name cannot contain \"/\""
            : kind is null && resource.Length > 0 && !resource.Contains('.', StringComparison.Ordinal)
                ? $"the server has no resource \"{resource}\": name one that is no longer served as PLURAL.GROUP"
            : name.Length > 0 && resource.Length == 0 ? "name: needs a resource"
            : name.Length > 0 && space.Length == 0 && kind is { Description.IsNamespaced: true }
                ? $"a {kind.Description.Name} cannot be found by its name without its namespace"
            : at is not null && name.Length == 0 && space.Length == 0 ? "at: needs a namespace, or one object"
            : at is not null && ChangeRules.IsNeverRecorded(full) ? $"the history does not follow {full}"
            : format is not ("" or "json" or "yaml") ? $"format: expected json or yaml, found \"{format}\""
            : limitError;
        return error is not null
            ? throw new FormatException(error)
            : new ChangeQuery(space, full, name)
            {
                Kind = kind,
                HasControllers = name.Length > 0 || call.IsTrue("controllers"),
                Since = ReadTime(call, "since") is { } since ? ChangeKey.TimeOf(since) : 0,
                Position = ReadPosition(call),
                At = at,
                IsYaml = format == "yaml" || (format.Length == 0 && call.Serializer is ObjectYamlSerializer),
                Limit = limit <= 0 ? LimitDefault : (int)Math.Min(limit, LimitMax),
            };
    }

    private static string ReadPosition(ApiCall call)
    {
        string token = call.Query("continue");
        return token.Length == 0 ? ReadTime(call, "until") is { } end ? ChangeKey.StampOf(ChangeKey.TimeOf(end)) : ""
            : token.Length % 2 == 0 && token.All(char.IsAsciiHexDigit)
                ? System.Text.Encoding.UTF8.GetString(Convert.FromHexString(token))
            : throw new FormatException(NoToken);
    }

    private static DateTimeOffset? ReadTime(ApiCall call, string name) =>
        call.Query(name) is not { Length: > 0 } text ? null
        : DateTimeOffset.TryParseExact(
            text, "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", null, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time
        : throw new FormatException($"{name}: expected a time such as 2026-01-31T14:05:00Z, found \"{text}\"");
}
