using System.Text;
using System.Text.Json.Nodes;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Rules;
using Keelson.Objects.Warnings;

namespace Keelson.Objects.Tests.Rules;

/// <summary>Goal: memory for validation errors is proportional to the object's size and limited.</summary>
public sealed class RuleGrowthTests
{
    private const int Few = 400;
    private const int Many = 10 * Few;
    private const int LengthMax = 300 * 1024;

    [TestCase("v1 Pod", """{"spec":{"containers":[{}]}}""", "spec.containers")]
    [TestCase("v1 Pod", """{"spec":{"containers":[{"ports":[{"name":"A_","hostPort":-1}]}]}}""",
        "spec.containers.0.ports")]
    [TestCase("v1 Pod", """{"spec":{"containers":[{"name":"a","image":"a","resources":{"claims":[{"name":"x"}]}}]}}""",
        "spec.containers.0.resources.claims")]
    [TestCase("v1 Service", """{"spec":{"ports":[{"port":0}]}}""", "spec.ports")]
    [TestCase("v1 ConfigMap", """{"metadata":{"ownerReferences":[{"controller":true,"apiVersion":"v1"}]}}""",
        "metadata.ownerReferences")]
    [TestCase("resource.k8s.io/v1 ResourceClaim", """{"spec":{"devices":{"requests":[{"name":"A"}]}}}""",
        "spec.devices.requests")]
    [TestCase("rbac.authorization.k8s.io/v1 RoleBinding", """{"subjects":[{"kind":"X"}]}""", "subjects")]
    public void Check_TenTimesAsManyFaults_CostsTenTimesAsMuch(string kindName, string json, string list)
    {
        KubernetesObject few = Repeat(kindName, json, list, Few);
        KubernetesObject many = Repeat(kindName, json, list, Many);
        _ = Measure(few, out _);
        long costOfFew = Measure(few, out _);
        long costOfMany = Measure(many, out IReadOnlyList<FieldFault> errors);
        Assert.Multiple(() =>
        {
            Assert.That(costOfMany, Is.LessThan(20 * costOfFew));
            Assert.That(errors.Sum(error => error.Field.Length + error.Message.Length), Is.LessThan(LengthMax));
        });
    }

    [Test]
    public void Warn_PortsThatAreAllTheSame_SaysLittleOfEach()
    {
        var pod = (Pod)Repeat(
            "v1 Pod",
            """{"spec":{"containers":[{"ports":[{"containerPort":80}]}]}}""",
            "spec.containers.0.ports",
            Many);
        Assert.That(PodWarnings.Of(pod).Count(), Is.LessThan(20 * Many));
    }

    private static KubernetesObject Repeat(string kindName, string json, string list, int count)
    {
        JsonNode root = JsonNode.Parse(json)!;
        JsonNode place = root;
        foreach (string step in list.Split('.'))
        {
            place = place is JsonArray array ? array[0]! : place[step]!;
        }

        for (int index = 1; index < count; index++)
        {
            place.AsArray().Add(place[0]!.DeepClone());
        }

        KindDescription kind = Scheme.Kinds.Single(kind => kind.ToString() == kindName);
        return (KubernetesObject)ObjectJson.Read(kind, Encoding.UTF8.GetBytes(root.ToJsonString()));
    }

    private static long Measure(KubernetesObject value, out IReadOnlyList<FieldFault> errors)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        errors = KindRules.Check(value, before: null, Names.FaultsOfSubdomain);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
