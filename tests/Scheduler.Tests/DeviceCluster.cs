using Keelson.Client;
using Keelson.Objects.ResourceV1;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Devices;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Tests;

/// <summary>A scheduler with the node "a", the class "gpu" of the driver "d.io", and a cache of claims.</summary>
internal sealed class DeviceCluster
{
    private readonly Dictionary<ObjectKey, ResourceClaim> _claims = [];
    private long _version;
    private int _slices;

    public DeviceCluster()
    {
        Scheduler = new SchedulerCore(new(), new TestRandom(1))
        {
            Claims = new ClaimLookup { Find = _claims.GetValueOrDefault, ReachedVersion = () => _version },
        };
        Scheduler.PutNode(Samples.Node("a", labels: "zone=north"));
        Scheduler.PutDeviceClass("gpu", Samples.Read<DeviceClass>("""
            {'metadata':{'name':'gpu'},'spec':{'extendedResourceName':'d.io/gpu',
            'selectors':[{'cel':{'expression':'device.driver == \u0027d.io\u0027'}}],
            'config':[{'opaque':{'driver':'d.io','parameters':{'of':'class'}}}]}}
            """));
    }

    public SchedulerCore Scheduler { get; }

    public TimeSpan Now { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Devices named 0, 1 and so on, two to a NUMA node, each with 10Gi more memory than the last.</summary>
    public static string Gpus(int count) => string.Join(',', Enumerable.Range(0, count).Select(index =>
        $"{{'name':'{index}','attributes':{{'numa':{{'int':{index / 2}}},'firmware':{{'version':'1.{index}.0'}}}},"
        + $"'capacity':{{'memory':{{'value':'{10 * (index + 1)}Gi'}}}}}}"));

    /// <summary>A request for one device of the class "gpu", unless the fields say otherwise.</summary>
    public static string Request(string name, string fields = "") =>
        $"{{'name':'{name}','exactly':{{'deviceClassName':'gpu','count':1{(fields.Length > 0 ? "," : "")}{fields}}}}}";

    /// <summary>In the expression, a backquote stands for a quote.</summary>
    public static string Where(string expression) =>
        $"'selectors':[{{'cel':{{'expression':'{expression.Replace("`", @"\u0027")}'}}}}]";

    public static Pod PodOf(params string[] claims)
    {
        Pod pod = Samples.Pod();
        pod.Spec.ResourceClaims =
            [.. claims.Select(static name => new PodResourceClaim { Name = name, ResourceClaimName = name })];
        return pod;
    }

    public void Offer(
        string devices, string where = "'nodeName':'a'", string pool = "'name':'a','resourceSliceCount':1")
    {
        ResourceSlice slice = Samples.Read<ResourceSlice>(
            $"{{'metadata':{{'name':'s{_slices++}'}},'spec':{{'driver':'d.io',{where},'pool':{{{pool}}},"
            + $"'devices':[{devices}]}}}}");
        Scheduler.PutSlice(slice.Metadata.Name, slice);
    }

    /// <returns>Its name.</returns>
    public string Claim(string requests, string more = "")
    {
        string name = $"c{_claims.Count}";
        Store(Samples.Read<ResourceClaim>(
            $"{{'metadata':{{'namespace':'default','name':'{name}','uid':'{name}'}},"
            + $"'spec':{{'devices':{{'requests':[{requests}]{more}}}}}}}"));
        return name;
    }

    public ResourceClaim Find(string name) => _claims[new ObjectKey("default", name)];

    public void Change(string name, Action<ResourceClaim> change)
    {
        ResourceClaim claim = Find(name).Clone();
        change(claim);
        Store(claim);
    }

    /// <summary>What a pod with these claims gets, as "request:device", or why it gets nothing.</summary>
    public string Place(params string[] claims) => Place(PodOf(claims));

    public string Place(Pod pod)
    {
        Scheduler.PutPod(pod, Now);
        return Describe(Next());
    }

    /// <summary>Claims are written as a writer would.</summary>
    public Decision? Next()
    {
        Decision? decision = Scheduler.Next(Now);
        if (decision is Decision.Claim { Reservation: var reservation })
        {
            foreach (ClaimUse use in reservation.Claims)
            {
                ResourceClaim claim = use.Claim.Clone();
                claim.Status.Allocation = use.Allocation;
                (claim.Status.ReservedFor ??= []).Add(DeviceClaims.ConsumerOf(reservation.Pod));
                Store(claim);
                use.SettledAt = _version;
            }

            Scheduler.ClaimsWritten(reservation, isWritten: true, Now);
            Assert.That(Scheduler.Next(Now), reservation.HasConditions ? Is.Null : Is.TypeOf<Decision.Bind>());
        }

        return decision;
    }

    /// <summary>The next decision once every backoff has ended.</summary>
    public string Later()
    {
        Now += TimeSpan.FromSeconds(11);
        return Describe(Next());
    }

    public static string Describe(Decision? decision) => decision switch
    {
        Decision.Claim claim => string.Join(' ', claim.Reservation.Claims
            .SelectMany(static use => use.Allocation.Devices.Results ?? []).Select(
                static each => $"{each.Request}:{each.Device}")),
        Decision.Wait wait => wait.Reason,
        Decision.GiveUp failure => failure.Reason,
        Decision.Deallocate release => release.Reason,
        Decision.Bind bind => bind.Node,
        _ => "nothing",
    };

    private void Store(ResourceClaim claim)
    {
        claim.Metadata.ResourceVersion = $"{++_version}";
        _claims[ObjectKey.Of(claim)] = claim;
        Scheduler.ResourceClaimChanged(ObjectKey.Of(claim));
    }
}
