using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Parameters of lists and watches (apimachinery, meta/internalversion/validation; apiserver, pkg/storage: the meaning
/// of resourceVersion).
/// </summary>
internal sealed record ListParameters(SelectionPredicate Selection)
{
    private const string Exact = "Exact";
    private const string NotOlderThan = "NotOlderThan";
    private const string InitialEvents = "sendInitialEvents";

    /// <summary>0 if the client names none, or accepts any.</summary>
    public Revision Version { get; private init; }

    /// <summary>The client accepts a result that is behind the store.</summary>
    public bool MayBeStale { get; private init; }

    /// <summary>The list must be as of <see cref="Version"/>, not just as new.</summary>
    public bool IsExact { get; private init; }

    /// <summary>0 for no limit.</summary>
    public long Limit { get; private init; }

    /// <summary>Duration of a watch; 0 if the client does not say. A negative one is over at once.</summary>
    public long TimeoutSeconds { get; private init; }

    public ContinueToken? Continue { get; private init; }

    /// <summary>Null if the client does not say, and there is no default.</summary>
    public bool? SendsInitialEvents { get; private init; }

    public static ApiResult<ListParameters> Read(ApiCall call, KindDescription kind)
    {
        string version = call.Query("resourceVersion");
        string match = call.Query("resourceVersionMatch");
        string next = call.Info.Verb == "watch" ? "" : call.Query("continue");
        if (Check(call) is { Count: > 0 } causes)
        {
            return StatusErrors.InvalidOptions(causes);
        }

        if (next.Length > 0 && version is not ("" or "0"))
        {
            return StatusErrors.BadRequest("specifying resource version is not allowed when using continue");
        }

        if (call.ReadNumber("limit", out long limit) is { } noLimit)
        {
            return noLimit;
        }

        if (call.ReadNumber("timeoutSeconds", out long seconds) is { } noTime)
        {
            return noTime;
        }

        if (call.ReadVersion(out Revision revision) is { } noVersion)
        {
            return noVersion;
        }

        try
        {
            return new ListParameters(Select(call, kind))
            {
                Version = revision,
                TimeoutSeconds = Math.Clamp(seconds, -1, int.MaxValue),
                MayBeStale = version == "0",
                // A version together with a limit asks for pages of one list (apiserver, etcd3/store.go:
                // resolveGetListRev).
                IsExact = match == Exact || (match.Length == 0 && limit > 0 && revision.Value > 0),
                Limit = version == "0" ? 0 : Math.Max(0, limit),
                Continue = next.Length == 0 ? null : ContinueToken.Read(next),
                SendsInitialEvents = ReadInitialEvents(call),
            };
        }
        catch (FormatException exception)
        {
            return StatusErrors.BadRequest(exception.Message);
        }
    }

    /// <summary>
    /// A watch without a version has them by default, and so gets the bookmark at their end. That takes the parameter
    /// "watch", which the old paths do not need (apimachinery, meta/internalversion/defaults.go).
    /// </summary>
    private static bool? ReadInitialEvents(ApiCall call) =>
        call.Http.Request.HasParameter(InitialEvents) ? call.IsTrue(InitialEvents)
        : call.IsTrue("watch") && call.Query("resourceVersion") is "" or "0" ? true
        : null;

    /// <summary>The request's selectors, restricted to the name for which it was authorized.</summary>
    /// <exception cref="FormatException">A selector is invalid for this kind.</exception>
    private static SelectionPredicate Select(ApiCall call, KindDescription kind)
    {
        string fields = call.Query("fieldSelector");
        string name = call.Info.Name;
        var selection = SelectionPredicate.Parse(kind, call.Query("labelSelector"), fields);
        return name.Length == 0 || selection.Name == name ? selection
            : fields.Length == 0 ? selection.Of(name)
            : throw new FormatException("fieldSelector metadata.name doesn't match requested name");
    }

    private static List<StatusCause> Check(ApiCall call)
    {
        string match = call.Query("resourceVersionMatch");
        bool hasInitial = call.Http.Request.HasParameter(InitialEvents);
        List<StatusCause> causes = [];
        void Forbid(bool holds, string field, string why) => causes.AddRange(holds
            ? [new StatusCause { Reason = "FieldValueForbidden", Message = $"Forbidden: {why}", Field = field }]
            : []);
        // Upstream checks an old path without the parameter "watch" as a list. Initial events stay allowed there.
        if (call.Info.Verb == "watch" && (hasInitial || call.IsTrue("watch")))
        {
            Forbid(match.Length > 0 && !hasInitial, "resourceVersionMatch",
                "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided");
            Forbid(hasInitial && match != NotOlderThan, "resourceVersionMatch",
                $"sendInitialEvents requires setting resourceVersionMatch to {NotOlderThan}");
            // A watch that begins with the existing objects has a match by default. Others ignore the token.
            bool hasMatch = match.Length > 0 || (!hasInitial && call.Query("resourceVersion") is "" or "0");
            Forbid(hasMatch && call.Query("continue").Length > 0, "resourceVersionMatch",
                "resourceVersionMatch is forbidden when continue is provided");
            if (match is not ("" or NotOlderThan))
            {
                causes.Add(Unsupported(match, $"\"{NotOlderThan}\""));
            }

            return causes;
        }

        Forbid(match.Length > 0 && call.Query("resourceVersion").Length == 0, "resourceVersionMatch",
            "resourceVersionMatch is forbidden unless resourceVersion is provided");
        Forbid(match.Length > 0 && call.Query("continue").Length > 0, "resourceVersionMatch",
            "resourceVersionMatch is forbidden when continue is provided");
        Forbid(match == Exact && call.Query("resourceVersion") == "0", "resourceVersionMatch",
            "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"");
        Forbid(hasInitial, InitialEvents, "sendInitialEvents is forbidden for list");
        if (match is not ("" or Exact or NotOlderThan))
        {
            causes.Add(Unsupported(match, $"\"{Exact}\", \"{NotOlderThan}\", \"\""));
        }

        return causes;
    }

    private static StatusCause Unsupported(string match, string supported) => new()
    {
        Reason = "FieldValueNotSupported",
        Message = $"Unsupported value: \"{match}\": supported values: {supported}",
        Field = "resourceVersionMatch",
    };
}
