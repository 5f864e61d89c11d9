namespace Keelson.Controllers.Plans;

/// <summary>An event for users.</summary>
/// <param name="Subject">The object that the event is about.</param>
/// <param name="Type">"Normal" or "Warning".</param>
/// <param name="Reason">One word for programs.</param>
/// <param name="Message">
/// For people. <see cref="Detail"/> stands for the name of the written object, which the server may have chosen, or for
/// the server's reason to refuse.
/// </param>
internal sealed record PlannedEvent(KubernetesObject Subject, string Type, string Reason, string Message)
{
    public const string Detail = "{}";

    public static PlannedEvent Normal(KubernetesObject subject, string reason, string message) =>
        new(subject, "Normal", reason, message);

    public static PlannedEvent Warning(KubernetesObject subject, string reason, string message) =>
        new(subject, "Warning", reason, message);

    public PlannedEvent With(string detail) =>
        this with { Message = Message.Replace(Detail, detail, StringComparison.Ordinal) };
}
