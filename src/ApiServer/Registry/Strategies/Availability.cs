using Keelson.Objects.ApiregistrationV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>The condition Available of an APIService.</summary>
internal sealed record Availability(string Status, string Reason, string Message)
{
    private const string Type = "Available";

    public static Availability Local { get; } = new("True", "Local", "Local APIServices are always available");

    public static Availability Passed { get; } = new("True", "Passed", "all checks passed");

    public static Availability Failed(string reason, string message) => new("False", reason, message);

    public bool IsIn(APIService service) =>
        Find(service) is { } found && this == new Availability(found.Status, found.Reason, found.Message);

    public APIService SetIn(APIService service, DateTimeOffset now)
    {
        if (Find(service) is not { } condition)
        {
            (service.Status.Conditions ??= []).Add(condition = new APIServiceCondition { Type = Type });
        }

        if (condition.Status != Status)
        {
            condition.LastTransitionTime = now;
        }

        (condition.Status, condition.Reason, condition.Message) = this;
        return service;
    }

    private static APIServiceCondition? Find(APIService service) =>
        service.Status.Conditions?.Find(static condition => condition.Type == Type);
}
