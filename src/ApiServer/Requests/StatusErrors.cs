using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// The errors of the Kubernetes API, with the texts that clients show and match (apimachinery, api/errors/errors.go).
/// </summary>
internal static class StatusErrors
{
    /// <summary>The client is not authenticated.</summary>
    public static readonly StatusError Unauthorized = new(401, "Unauthorized", "Unauthorized");

    /// <summary>The path does not exist; clients take it for a resource that this server does not have.</summary>
    public static readonly StatusError NoSuchPath =
        new(404, "NotFound", "the server could not find the requested resource") { HasDetails = true };

    public static readonly StatusError MethodNotAllowed =
        new(405, "MethodNotAllowed", "the server does not allow this method on the requested resource")
        {
            HasDetails = true,
        };

    public static readonly StatusError Internal =
        new(500, "InternalError", "Internal error occurred: see the server's log");

    /// <summary>The stored value cannot be decoded. In a stream this is the last event.</summary>
    public static StatusError Unreadable(ObjectFormatException exception) =>
        new(500, "InternalError", $"Internal error occurred: an object cannot be read: {exception.Message}");

    /// <summary>apiserver, pkg/server/filters/timeout.go.</summary>
    public static readonly StatusError TimedOut =
        Timeout("Timeout: request did not complete within the allotted timeout");

    /// <summary>
    /// Clients retry after it: the version may come from a server that is ahead of this one (apiserver, pkg/storage:
    /// NewTooLargeResourceVersionError).
    /// </summary>
    public static readonly StatusError VersionTooLarge = new(504, "Timeout", "Timeout: Too large resource version")
    {
        RetryAfterSeconds = 1,
        Causes = [new StatusCause { Reason = "ResourceVersionTooLarge", Message = "Too large resource version" }],
    };

    public static StatusError BadRequest(string message) => new(400, "BadRequest", message);

    /// <summary>What kube-apiserver makes of an error that has no status of its own.</summary>
    public static StatusError Unclassified(string message) => new(500, "", message);

    public static StatusError NotFound(KindDescription kind, string name) =>
        Of(kind, name, 404, "NotFound", "not found");

    public static StatusError AlreadyExists(KindDescription kind, string name) =>
        Of(kind, name, 409, "AlreadyExists", "already exists");

    /// <summary>Every generated name was taken; a retry may find a free one.</summary>
    public static StatusError NotUnique(KindDescription kind, string name) =>
        Of(
            kind,
            name,
            409,
            "AlreadyExists",
            "already exists, the server was not able to generate a unique name for the object") with
        {
            RetryAfterSeconds = 1,
        };

    /// <summary>The object has changed since the client read it.</summary>
    public static StatusError Conflict(KindDescription kind, string name, string why, string subresource = "") =>
        ConflictOf(subresource.Length == 0 ? kind.Plural : $"{kind.Plural}/{subresource}", kind, name, why);

    /// <summary>A conflict where Kubernetes names the kind instead of the resource.</summary>
    public static StatusError ConflictOfKind(KindDescription kind, string name, string why) =>
        ConflictOf(kind.Name, kind, name, why);

    /// <summary>The reason for a conflict, in the words of upstream's storage.</summary>
    public static string FailedPrecondition(string what, string expected, string stored) =>
        $"Precondition failed: {what} in precondition: {expected}, {what} in object meta: {stored}";

    /// <summary>Objects of this kind can only be replaced by a client that names the version it replaces.</summary>
    public static StatusError NoVersion(KindDescription kind, string name)
    {
        const string Field = "metadata.resourceVersion";
        const string Message = "Invalid value: 0: must be specified for an update";
        return Of(kind, name, 422, "Invalid", $"is invalid: {Field}: {Message}") with
        {
            Causes = [new StatusCause { Reason = "FieldValueInvalid", Message = Message, Field = Field }],
        };
    }

    public static StatusError Forbidden(string group, string resource, string name, string why)
    {
        string subject = group.Length == 0 ? resource : $"{resource}.{group}";
        if (name.Length > 0)
        {
            subject = $"{subject} \"{name}\"";
        }

        return new(403, "Forbidden", $"{subject} is forbidden: {why}") { Group = group, Kind = resource, Name = name };
    }

    /// <summary>A plugin's refusal of an object that may have no name yet (apiserver, pkg/admission).</summary>
    public static StatusError NotAdmitted(KindDescription kind, KubernetesObject value, string why) =>
        NotAdmitted(kind, value.Metadata.Name, value.Metadata.GenerateName, why);

    /// <inheritdoc cref="NotAdmitted(KindDescription, KubernetesObject, string)"/>
    public static StatusError NotAdmitted(KindDescription kind, string name, string prefix, string why) => Forbidden(
        kind.Group, kind.Plural, name.Length > 0 ? name : prefix.Length > 0 ? prefix : "Unknown", why);

    /// <summary>The object breaks the rules of its kind.</summary>
    public static StatusError Invalid(KindDescription kind, string name, IReadOnlyList<StatusCause> causes)
    {
        return new(422, "Invalid", $"{kind.Name}{GroupSuffix(kind)} \"{name}\" is invalid: {Join(causes)}")
        {
            Group = kind.Group,
            Kind = kind.Name,
            Name = name,
            Causes = causes,
        };
    }

    /// <summary>Null if there are no errors.</summary>
    public static StatusError? InvalidIfAny(KubernetesObject value, IReadOnlyList<FieldFault> errors) =>
        errors.Count == 0 ? null : Invalid(value.Kind, value.Metadata.Name, [.. errors.Select(CauseOf)]);

    /// <summary>The review request breaks the rules of its kind; reviews have no name.</summary>
    public static StatusError Invalid(string group, IReadOnlyList<StatusCause> causes) =>
        new(422, "Invalid", $".{group} \"\" is invalid: {Join(causes)}") { Group = group, Causes = causes };

    /// <summary>The patched object cannot be decoded, or has fields that fieldValidation=Strict refuses.</summary>
    /// <param name="patch">The part that Kubernetes quotes.</param>
    public static StatusError InvalidPatch(string patch, string why)
    {
        var errors = new FieldFaults();
        errors.Invalid(FieldPath.Of("patch"), patch, why);
        FieldFault error = errors.All[0];
        return new(422, "Invalid", $" \"\" is invalid: {error.Field}: {error.Message}")
        {
            Causes = [CauseOf(error)],
        };
    }

    /// <summary>Null if an object can be stored under this name.</summary>
    public static StatusError? BadNameIfAny(string name) =>
        name.Length == 0 ? BadRequest("Name parameter required.")
        : Names.FaultsOfPathSegment(name) is { Count: > 0 } errors
            ? BadRequest($"Name parameter invalid: {GoStrings.Quote(name)}: {string.Join(';', errors)}")
        : null;

    /// <summary>A request gives a custom object another type, by which Kubernetes then names it.</summary>
    public static StatusError ChangedType(TypeMeta type, string name, IReadOnlyList<FieldFault> errors)
    {
        IReadOnlyList<StatusCause> causes = [.. errors.Select(CauseOf)];
        string group = GroupVersion.Parse(type.ApiVersion).Group;
        string subject = group.Length == 0 ? type.Kind : $"{type.Kind}.{group}";
        return new(422, "Invalid", $"{subject} \"{name}\" is invalid: {Join(causes)}")
        {
            Group = group,
            Kind = type.Kind,
            Name = name,
            Causes = causes,
        };
    }

    /// <summary>The request does not fit the object's present state. Kubernetes gives no reason.</summary>
    public static StatusError Rejected(string why) =>
        new(422, "Invalid", $"the server rejected our request due to an error in our request: {why}")
        {
            HasDetails = true,
        };

    public static StatusError TooLarge(long bytesMax) => TooLarge($"limit is {bytesMax}");

    public static StatusError TooLarge(string why) =>
        new(413, "RequestEntityTooLarge", $"Request entity too large: {why}");

    public static StatusError UnsupportedMediaType(IEnumerable<string> accepted) => new(
        415,
        "UnsupportedMediaType",
        "the body of the request was in an unknown format - accepted media types include: "
            + string.Join(", ", accepted));

    /// <summary>The client accepts none of the offered media types.</summary>
    public static StatusError NotAcceptable(IEnumerable<string> offered) => new(
        406, "NotAcceptable", $"406: Not Acceptable\n\nAvailable representations: {string.Join(", ", offered)}")
    {
        HasDetails = true,
    };

    /// <summary>The client accepts an offered media type, but in an unknown form.</summary>
    public static StatusError NoSuchForm(IEnumerable<string> offered) =>
        NoSuchForm($"only the following media types are accepted: {string.Join(", ", offered)}");

    public static StatusError NoSuchForm(string why) => new(406, "NotAcceptable", why);

    /// <summary>The requested version is older than the store's revision history.</summary>
    public static StatusError Expired(string message) => new(410, "Expired", message);

    /// <summary>The next page of the list cannot be read as of the first page's revision.</summary>
    /// <param name="token">Continues the list at the newest revision.</param>
    public static StatusError ContinueExpired(string token) => Expired(
        "The provided continue parameter is too old to display a consistent list result. You can start a new list "
        + "without the continue parameter, or use the continue token in this response to retrieve the remainder of the "
        + "results. Continuing with the provided token results in an inconsistent list - objects that were created, "
        + "modified, or deleted between the time the first chunk was returned and now may show up in the list.") with
    {
        Continue = token,
    };

    /// <summary>Parameters of a list contradict each other.</summary>
    public static StatusError InvalidOptions(IReadOnlyList<StatusCause> causes) => new(
        422, "Invalid", $"ListOptions.meta.k8s.io \"\" is invalid: {Join(causes)}")
    {
        Group = "meta.k8s.io",
        Kind = "ListOptions",
        Causes = causes,
    };

    public static StatusError Timeout(string message) => new(504, "Timeout", message);

    /// <summary>The store does not respond at the moment.</summary>
    public static StatusError Unavailable(string message) =>
        new(503, "ServiceUnavailable", message) { RetryAfterSeconds = 1 };

    private static string Join(IReadOnlyList<StatusCause> causes)
    {
        IEnumerable<string> texts = causes.Select(cause => $"{cause.Field}: {cause.Message}").Distinct();
        return causes.Count == 1 ? texts.First() : $"[{string.Join(", ", texts)}]";
    }

    private static StatusError Of(KindDescription kind, string name, int code, string reason, string what) =>
        new(code, reason, $"{ResourceOf(kind)} \"{name}\" {what}")
        {
            Group = kind.Group,
            Kind = kind.Plural,
            Name = name,
        };

    private static StatusError ConflictOf(string subject, KindDescription kind, string name, string why) =>
        new(409, "Conflict", $"Operation cannot be fulfilled on {subject}{GroupSuffix(kind)} \"{name}\": {why}")
        {
            Group = kind.Group,
            Kind = subject,
            Name = name,
        };

    private static string ResourceOf(KindDescription kind) => kind.Plural + GroupSuffix(kind);

    public static StatusCause CauseOf(FieldFault error) =>
        new() { Reason = error.Reason, Message = error.Message, Field = error.Field };

    private static string GroupSuffix(KindDescription kind) => kind.Group.Length == 0 ? "" : $".{kind.Group}";
}
