using Keelson.Cel;
using Keelson.Cel.Values;
using Keelson.Client;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Devices;

/// <summary>One way to satisfy a request of a claim: the request itself, or one of its alternatives.</summary>
internal sealed class RequestAlternative
{
    private readonly DeviceSubRequest _spec;
    private readonly (string Owner, int Index, CelCompilation Compiled)[] _selectors;

    private RequestAlternative(ResourceClaim claim, string name, DeviceSubRequest spec, DeviceCatalog catalog)
    {
        (Claim, Name, _spec) = (claim, name, spec);
        Class = catalog.FindClass(spec.DeviceClassName);
        Constraints = [.. (claim.Spec.Devices.Constraints ?? []).Where(constraint => IsAmong(constraint.Requests))];
        _selectors =
            [.. Compile($"class {spec.DeviceClassName}", Class?.Spec.Selectors), .. Compile(Owner, spec.Selectors)];

        IEnumerable<(string, int, CelCompilation)> Compile(string owner, List<DeviceSelector>? selectors) =>
            (selectors ?? []).Select((each, index) => (owner, index, catalog.Compile(each.Cel?.Expression ?? "")));
    }

    public ResourceClaim Claim { get; }

    /// <summary>"gpu", or "gpu/large" for an alternative.</summary>
    public string Name { get; }

    /// <summary>Null if the class does not exist.</summary>
    public DeviceClass? Class { get; }

    public string ClassName => _spec.DeviceClassName;

    /// <summary>Null for all devices that match.</summary>
    public long? Count => _spec.AllocationMode == "All" ? null : _spec.Count;

    public bool IsAdmin { get; private init; }

    /// <summary>The position among the alternatives; null if it is the only way.</summary>
    public int? Rank { get; private init; }

    public DeviceConstraint[] Constraints { get; }

    public List<DeviceToleration>? Tolerations => _spec.Tolerations;

    public Dictionary<string, Quantity>? Capacity => _spec.Capacity?.Requests;

    private string Owner => $"claim {ObjectKey.Of(Claim)}";

    /// <summary>For each request, the ways to satisfy it, the best first.</summary>
    public static IEnumerable<RequestAlternative[]> Of(ResourceClaim claim, DeviceCatalog catalog) =>
        (claim.Spec.Devices.Requests ?? []).Select(request => request.Exactly is { } exact
            ? [new(claim, request.Name, AsAlternative(exact), catalog) { IsAdmin = exact.AdminAccess == true }]
            : (request.FirstAvailable ?? []).Select(
                (each, rank) =>
                    new RequestAlternative(claim, $"{request.Name}/{each.Name}", each, catalog) { Rank = rank })
                .ToArray());

    /// <param name="requests">The requests of a constraint or a configuration; none stands for all.</param>
    public bool IsAmong(List<string>? requests) =>
        requests is null or [] || requests.Contains(Name) || requests.Contains(DeviceClaims.BaseRequestOf(Name));

    public bool Tolerates(OfferedDevice device) => device.Spec.Taints?.TrueForAll(
        taint => taint.Effect is not ("NoSchedule" or "NoExecute") || Tolerations?.Exists(
            toleration => DeviceClaims.Tolerates(toleration, taint)) == true) != false;

    /// <param name="error">Set if a selector has failed for the device.</param>
    public bool Selects(OfferedDevice device, SearchBudget budget, out string? error)
    {
        foreach ((string owner, int index, CelCompilation compiled) in _selectors)
        {
            CelValue? verdict = compiled.Program is { } program ? device.Evaluate(program, budget) : null;
            if (verdict != CelBool.True)
            {
                error = verdict == CelBool.False ? null : $"{owner}: selector #{index}: " + verdict switch
                {
                    null => $"CEL compile error: {compiled.Error}",
                    CelError failure => $"CEL runtime error: {failure.Message}",
                    _ => $"CEL runtime error: CEL result of type {verdict.Type} could not be converted to bool",
                };
                return false;
            }
        }

        error = null;
        return true;
    }

    public SchedulingException Fail(string why) => DeviceSearch.Fail($"{Owner}, request {Name}: {why}");

    private static DeviceSubRequest AsAlternative(ExactDeviceRequest exact) => new()
    {
        DeviceClassName = exact.DeviceClassName,
        Selectors = exact.Selectors,
        AllocationMode = exact.AllocationMode,
        Count = exact.Count,
        Tolerations = exact.Tolerations,
        Capacity = exact.Capacity,
    };
}
