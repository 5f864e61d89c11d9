using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Handlers;

/// <summary>A parsed and authorized request, with the format of its response.</summary>
internal sealed record ApiCall(HttpContext Http, RequestInfo Info, UserInfo User, Serializer Serializer)
{
    /// <summary>A larger body takes a millisecond and more to decode, check and store.</summary>
    private const int SmallBodyBytes = 32 << 10;

    /// <summary>Cancelled when the client disconnects, the request times out or the server stops.</summary>
    public required CancellationToken Cancellation { get; init; }

    /// <summary>Counts responses that are buffered before they are sent.</summary>
    public required AdmissionGate Unsent { get; init; }

    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The cluster's features when the request arrived.</summary>
    public FeatureSet Features { get; init; } = FeatureSet.Newest;

    /// <summary>Long work is done in steps, each in a turn.</summary>
    public FlowTurns Turns { get; init; } = FlowTurns.Unlimited;

    /// <summary>Checks a further permission; null if the user has it.</summary>
    public required Func<UserInfo, RequestInfo, CancellationToken, ValueTask<StatusError?>> Authorize { get; init; }

    /// <summary>The media type of the body, without parameters.</summary>
    public string BodyType => (Http.Request.ContentType ?? "").Split(';')[0].Trim();

    /// <summary>A query parameter; empty if missing.</summary>
    public string Query(string name) => Http.Request.Parameter(name);

    /// <summary>A large body arrives after the first turn has ended, so the caller resumes in a new turn.</summary>
    public async ValueTask<ApiResult<PooledBuffer>> ReadBodyAsync()
    {
        ApiResult<PooledBuffer> body = await RequestBody.ReadAsync(Http, Cancellation);
        if (body is { IsOK: true, Value.Length: > SmallBodyBytes })
        {
            await Turns.ResumeAsync();
        }

        return body;
    }

    /// <summary>Reads a numeric query parameter, 0 if missing. Returns an error if it is invalid.</summary>
    public StatusError? ReadNumber(string name, out long value) =>
        Read(name, NumberStyles.AllowLeadingSign, out value) is { } error ? StatusErrors.BadRequest(error) : null;

    /// <summary>Reads the resourceVersion parameter, 0 if missing. Returns an error if it is invalid.</summary>
    public StatusError? ReadVersion(out Revision version)
    {
        string? error = Read("resourceVersion", NumberStyles.None, out long value);
        version = new Revision(value);
        return error is null ? null : StatusErrors.BadRequest($"invalid resource version: {error}");
    }

    /// <summary>The target and options of a write, without its body.</summary>
    /// <param name="kind">The kind in the path.</param>
    public ApiResult<WriteRequest> ReadWrite(ServedKind kind)
    {
        string[] dryRun = ReadDryRun();
        if (RequestOptions.Check(this, dryRun) is { } error)
        {
            return error;
        }

        ObjectView? view = kind.ViewOf(Info.Subresource);
        return new WriteRequest(view?.Stored ?? kind, Info.ObjectNamespace, Info.Name)
        {
            PathKind = kind.Description,
            Path = new RequestedPath(kind, Info.Subresource),
            View = view,
            // Scale is a view of the whole object, not a part of it.
            Subresource = view is ScaleView ? "" : Info.Subresource,
            User = User,
            IsDryRun = dryRun.Length > 0,
            Options = RequestOptions.Read(this, dryRun),
            Warnings = new ResponseWarnings(Http),
            Features = Features,
            HttpFeatures = Http.Features,
            Audit = AuditNotes.Of(Http),
            // An eviction changes its pod without a field manager.
            Manager = Info.Verb is "update" or "patch" || (Info.Verb == "create" && Info.Subresource.Length == 0)
                ? ManagerNames.Of(Query("fieldManager"), Http.Request.Headers.UserAgent.ToString())
                : null,
            AuthorizeCreation = Info.Verb is "update" or "patch"
                ? () => Authorize(User, Info with { Verb = "create" }, Cancellation)
                : null,
            LeaseTerm = Http.Request.Headers[LeaseFencing.Header].ToString(),
            Cancellation = Cancellation,
        };
    }

    /// <summary>All values of the dryRun parameter, not checked.</summary>
    public string[] ReadDryRun() => Http.Request.Parameters("dryRun");

    /// <summary>Reads a boolean query parameter.</summary>
    public bool IsTrue(string name) => Http.Request.IsTrue(name);

    /// <summary>Returns what is wrong, or null.</summary>
    private string? Read(string name, NumberStyles style, out long value)
    {
        string text = Query(name);
        value = 0;
        return text.Length == 0 || long.TryParse(text, style, CultureInfo.InvariantCulture, out value)
            ? null
            : $"{name}: Invalid value: \"{text}\": must be a whole number";
    }
}
