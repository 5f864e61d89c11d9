using Keelson.Controllers.Plans;
using Keelson.Controllers.Quotas;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Quotas;

/// <summary>Goal: a quota says what its objects use, and a cache that is behind never makes it say less.</summary>
public sealed class QuotaPlanTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly KubernetesObject[] Stock =
    [
        Samples.Read<Pod>("plain", "'spec':{'containers':[{'name':'a'}],'activeDeadlineSeconds':5}"),
        Samples.Read<Pod>("large", """
            'spec':{'priorityClassName':'high','overhead':{'cpu':'10m'},
              'affinity':{'podAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[{'namespaces':['x']}]}},
              'initContainers':[{'name':'i','resources':{'requests':{'cpu':'2'}}}],
              'containers':[{'name':'a','resources':{'limits':{'memory':'2Gi'},
                'requests':{'cpu':'1','memory':'1Gi','hugepages-2Mi':'4Mi','example.com/gpu':'2'}}}]}
            """),
        Samples.Read<Pod>("shrinking", """
            'spec':{'priorityClassName':'low','containers':[{'name':'a','resources':{'requests':{'memory':'1Mi'}}}]},
            'status':{'containerStatuses':[{'name':'a','resources':{'requests':{'memory':'512Mi'}}}]}
            """),
        Samples.Read<Pod>("ended", """
            'spec':{'containers':[{'name':'a','resources':{'requests':{'cpu':'9'}}}]},'status':{'phase':'Failed'}
            """),
        Samples.Read<Service>("inner", "'spec':{'type':'ClusterIP','ports':[{'port':1}]}"),
        Samples.Read<Service>("outer", "'spec':{'type':'NodePort','ports':[{'port':1},{'port':2}]}"),
        Samples.Read<Service>("balanced", """
            'spec':{'type':'LoadBalancer','allocateLoadBalancerNodePorts':false,'ports':[{'nodePort':30000},{'port':2}]}
            """),
        Samples.Read<PersistentVolumeClaim>("slow", "'spec':{'resources':{'requests':{'storage':'1Gi'}}}"),
        Samples.Read<PersistentVolumeClaim>("grown", """
            'spec':{'storageClassName':'fast','volumeAttributesClassName':'gold',
              'resources':{'requests':{'storage':'1Gi'}}},'status':{'allocatedResources':{'storage':'3Gi'}}
            """),
        Samples.Read<Objects.ResourceV1.ResourceClaim>("devices", """
            'spec':{'devices':{'requests':[{'exactly':{'deviceClassName':'gpu','allocationMode':'All'}},
              {'firstAvailable':[{'deviceClassName':'gpu','count':2},{'deviceClassName':'gpu','count':3}]}]}}
            """),
        Samples.Read<Secret>("key", ""),
        Samples.Deployment(1),
    ];

    [TestCase("pods", "3")]
    [TestCase("count/pods", "4")]
    [TestCase("cpu", "2010m")]
    [TestCase("requests.memory", "1536Mi")]
    [TestCase("limits.memory", "2Gi")]
    [TestCase("limits.cpu", "0")]
    [TestCase("hugepages-2Mi", "4Mi")]
    [TestCase("requests.example.com/gpu", "2")]
    [TestCase("services", "3")]
    [TestCase("services.nodeports", "3")]
    [TestCase("services.loadbalancers", "1")]
    [TestCase("persistentvolumeclaims", "2")]
    [TestCase("requests.storage", "4Gi")]
    [TestCase("fast.storageclass.storage.k8s.io/requests.storage", "3Gi")]
    [TestCase("fast.storageclass.storage.k8s.io/persistentvolumeclaims", "1")]
    [TestCase("gpu.deviceclass.resource.k8s.io/devices", "35")]
    [TestCase("secrets", "1")]
    [TestCase("count/deployments.apps", "1")]
    [TestCase("count/boats.example.com", null)]
    public void Resource_IsCounted(string resource, string? used) =>
        Assert.That(Used(Count(Quota(resource), Stock, isCurrent: false), resource), Is.EqualTo(used));

    [TestCase("pods", "Terminating", "Exists", "1")]
    [TestCase("pods", "NotTerminating", "Exists", "2")]
    [TestCase("pods", "BestEffort", "Exists", "1")]
    [TestCase("pods", "NotBestEffort", "Exists", "2")]
    [TestCase("pods", "CrossNamespacePodAffinity", "Exists", "1")]
    [TestCase("pods", "PriorityClass", "Exists", "2")]
    [TestCase("pods", "PriorityClass", "DoesNotExist", "1")]
    [TestCase("pods", "PriorityClass", "In", "1")]
    [TestCase("pods", "PriorityClass", "NotIn", "2")]
    [TestCase("requests.storage", "VolumeAttributesClass", "In", "3Gi")]
    [TestCase("count/secrets", "PriorityClass", "NotIn", "0")]
    public void Scope_LeavesOthersOut(string resource, string scope, string test, string used)
    {
        ResourceQuota quota = Quota(resource);
        quota.Spec.ScopeSelector = new ScopeSelector
        {
            MatchExpressions = [new() { ScopeName = scope, Operator = test, Values = ["high", "gold"] }],
        };
        Assert.That(Used(Count(quota, Stock, isCurrent: true), resource), Is.EqualTo(used));
    }

    // The cache has three pods.
    [TestCase(3, false, null, false)]
    [TestCase(4, true, "3", false)]
    [TestCase(4, false, null, true)]
    [TestCase(2, true, null, true)]
    public void Difference_IsWrittenAtOnce_OnlyIfItCannotPass(int said, bool isCurrent, string? written, bool waits)
    {
        Plan plan = Count(Quota("pods", said), Stock, isCurrent, Second);
        Assert.That((Used(plan, "pods"), plan.RequeueAfter), Is.EqualTo((written, waits ? Second : (TimeSpan?)null)));
    }

    [Test]
    public void DoubtThatLasts_IsSettled()
    {
        Assert.That(Used(Count(Quota("pods", 2), Stock, isCurrent: false), "pods"), Is.EqualTo("3"));
        var question = (ServerQuery.ObjectsOf)Count(Quota("pods", 4), Stock, isCurrent: false).Query!;
        Assert.That(question.Then([.. Stock.OfType<Pod>(), Samples.Pod("new")]).Writes, Is.Empty);
        question = (ServerQuery.ObjectsOf)Count(Quota("pods", 4), Stock, isCurrent: false).Query!;
        Assert.That(Used(question.Then([Stock[0]]), "pods"), Is.EqualTo("1"));
    }

    [TestCase(-10, "1", 40)]
    [TestCase(29, "1", 1)]
    [TestCase(30, "0", null)]
    public void PodThatDoesNotEnd_CountsForTwoGracePeriods(int overdue, string used, int? again)
    {
        Pod pod = Samples.Pod("stuck");
        (pod.Metadata.DeletionTimestamp, pod.Metadata.DeletionGracePeriodSeconds) =
            (Samples.Now.AddSeconds(-overdue), 30);
        Plan plan = Count(Quota("pods"), [pod], isCurrent: true);
        Assert.That((Used(plan, "pods"), (int?)plan.RequeueAfter?.TotalSeconds), Is.EqualTo((used, again)));
    }

    [Test]
    public void FromAnyState_OneWriteIsEnough([Range(1, 100)] int seed)
    {
        var random = new Random(seed);
        string[] resources = ["pods", "cpu", "memory", "services", "requests.storage", "secrets", "count/boats.x"];
        Dictionary<string, Quantity> Some() =>
            resources.Where(_ => random.Next(2) == 0)
                .ToDictionary(static item => item, _ => Quantity.Of(random.Next(5)));
        ResourceQuota quota = Quota("pods");
        (quota.Spec.Hard, quota.Status.Hard, quota.Status.Used) = (Some(), Some(), Some());
        KubernetesObject[] objects = [.. Stock.Where(static item => item is not Pod), .. Stock[..random.Next(1, 5)]];
        Plan plan = Count(quota, objects, random.Next(2) == 0);
        while (plan.Query is ServerQuery.ObjectsOf question)
        {
            plan = question.Then([.. objects.Where(item => item.Kind == question.Kind)]);
        }

        quota = (ResourceQuota?)plan.Writes.SingleOrDefault()?.Target ?? quota;
        Assert.That(quota.Status.Hard, Is.EquivalentTo(quota.Spec.Hard!));
        Assert.That(quota.Status.Used!.Keys, Is.SubsetOf(quota.Spec.Hard!.Keys));
        plan = Count(quota, objects, isCurrent: true, Second);
        Assert.That((plan.Writes.Count, plan.RequeueAfter), Is.EqualTo((0, (TimeSpan?)null)));
    }

    private static ResourceQuota Quota(string resource, int? used = null)
    {
        var quota = new ResourceQuota { Metadata = Samples.Meta("q") };
        quota.Spec.Hard = new() { [resource] = Quantity.Of(9) };
        quota.Status = used is { } amount
            ? new ResourceQuotaStatus { Hard = quota.Spec.Hard, Used = new() { [resource] = Quantity.Of(amount) } }
            : new ResourceQuotaStatus();
        return quota;
    }

    private static Plan Count(
        ResourceQuota quota, KubernetesObject[] objects, bool isCurrent, TimeSpan timeout = default) => new QuotaPlan(
        quota,
        objects.GroupBy(static item => item.Kind).Select(kind => new CountedKind(kind.Key, isCurrent, [.. kind])),
        new([]),
        Samples.Now).Decide(timeout);

    private static string? Used(Plan plan, string resource) =>
        plan.Writes is [{ Target: ResourceQuota quota }] && quota.Status.Used!.TryGetValue(resource, out Quantity used)
            ? used.ToString()
            : null;
}
