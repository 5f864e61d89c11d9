using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Requests;

/// <summary>Why a request failed, as clients expect it: programs match the reason, people read the message.</summary>
/// <param name="Code">The HTTP status.</param>
/// <param name="Reason">"NotFound", for example; empty if the code says enough.</param>
/// <param name="Message">For people.</param>
internal sealed record StatusError(int Code, string Reason, string Message)
{
    /// <summary>API group of the resource.</summary>
    public string Group { get; init; } = "";

    /// <summary>The resource; its kind when the object's content is invalid.</summary>
    public string Kind { get; init; } = "";

    public string Name { get; init; } = "";

    /// <summary>Only a webhook's denial has one.</summary>
    public string Uid { get; init; } = "";

    public IReadOnlyList<StatusCause> Causes { get; init; } = [];

    /// <summary>When the client should retry; 0 leaves that to the client.</summary>
    public int RetryAfterSeconds { get; init; }

    /// <summary>The same error after a part of the request took effect: the client must not retry the whole.</summary>
    public StatusError WithoutRetry => this with { RetryAfterSeconds = 0 };

    /// <summary>A token that continues an expired list.</summary>
    public string Continue { get; init; } = "";

    /// <summary>Some errors have empty details, as upstream's.</summary>
    public bool HasDetails
    {
        get => field || Group.Length + Kind.Length + Name.Length + Causes.Count + RetryAfterSeconds > 0;
        init;
    }

    /// <summary>The Status document that clients receive.</summary>
    public Status ToStatus() => new()
    {
        Metadata = new ListMeta { Continue = Continue },
        StatusValue = "Failure",
        Message = Message,
        Reason = Reason,
        Code = Code,
        Details = !HasDetails ? null : new StatusDetails
        {
            Name = Name,
            Group = Group,
            Kind = Kind,
            Uid = Uid,
            Causes = [.. Causes],
            RetryAfterSeconds = RetryAfterSeconds,
        },
    };
}
