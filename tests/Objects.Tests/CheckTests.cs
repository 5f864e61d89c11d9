using System.Text;
using Keelson.Objects.Rules;

namespace Keelson.Objects.Tests;

/// <summary>Goal: values outside of their limits are refused, in Kubernetes' words (pkg/apis/*/validation).</summary>
public sealed class CheckTests
{
    [TestCase("v1 Pod", """{"spec":{}}""", "FieldValueRequired spec.containers: Required value")]
    [TestCase("v1 Pod", """{"spec":{"containers":[{"image":"a"}]}}""",
        "FieldValueRequired spec.containers[0].name: Required value")]
    [TestCase("v1 Pod", """{"spec":{"containers":[{"name":"a","image":"a","imagePullPolicy":"Now"}]}}""",
        "FieldValueNotSupported spec.containers[0].imagePullPolicy: Unsupported value: \"Now\": "
        + "supported values: \"Always\", \"IfNotPresent\", \"Never\"")]
    [TestCase("v1 Pod", """{"spec":{"restartPolicy":"x","containers":[{"name":"a","image":"a"}]}}""",
        "FieldValueNotSupported spec.restartPolicy: Unsupported value: \"x\": "
        + "supported values: \"Always\", \"OnFailure\", \"Never\"")]
    [TestCase("v1 Pod", """{"spec":{"containers":[{"name":"a","image":"a","ports":[{"containerPort":0}]}]}}""",
        "FieldValueRequired spec.containers[0].ports[0].containerPort: Required value")]
    [TestCase("v1 Pod", """{"spec":{"containers":[{"name":"a","image":"a","ports":[{"containerPort":70000}]}]}}""",
        "FieldValueInvalid spec.containers[0].ports[0].containerPort: Invalid value: 70000: "
        + "must be between 1 and 65535, inclusive")]
    [TestCase("v1 Service", """{"spec":{"ports":[{"port":0,"targetPort":1}]}}""",
        "FieldValueInvalid spec.ports[0].port: Invalid value: 0: must be between 1 and 65535, inclusive")]
    [TestCase("v1 PersistentVolumeClaim", """{"spec":{"accessModes":["Mine"]}}""",
        "FieldValueNotSupported spec.accessModes: Unsupported value: \"Mine\": supported values: "
        + "\"ReadOnlyMany\", \"ReadWriteMany\", \"ReadWriteOnce\", \"ReadWriteOncePod\"")]
    [TestCase("apps/v1 ReplicaSet", """
        {"spec":{"replicas":-1,"selector":{},"template":{"spec":{"containers":[{"name":"a","image":"a"}]}}}}
        """,
        "FieldValueInvalid spec.replicas: Invalid value: -1: must be greater than or equal to 0")]
    [TestCase("coordination.k8s.io/v1 Lease", """{"spec":{"leaseDurationSeconds":0}}""",
        "FieldValueInvalid spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0")]
    [TestCase("scheduling.k8s.io/v1 PriorityClass", """{"preemptionPolicy":"x"}""",
        "FieldValueNotSupported preemptionPolicy: Unsupported value: \"x\": "
        + "supported values: \"PreemptLowerPriority\", \"Never\"")]
    public void Check_ValueThatIsNeverGood_IsRefusedInKubernetesWords(string kindName, string json, string expected)
    {
        KindDescription kind = Scheme.Kinds.Single(each => each.ToString() == kindName);
        ApiDocument value = ObjectJson.Read(kind, Encoding.UTF8.GetBytes(json));
        ObjectDefaults.Apply(value);
        var errors = new FieldFaults();
        value.CheckFields(path: null, errors);
        Assert.That(
            errors.All.Select(error => $"{error.Reason} {error.Field}: {error.Message}"), Is.EqualTo([expected]));
    }

    // Upstream does not validate the pod template of a StatefulSet in full, because the controller adds volumes to it.
    [Test]
    public void Check_PodOfAStatefulSet_IsNotLookedInto()
    {
        ApiDocument value = ObjectJson.Read(
            AppsV1.StatefulSet.Definition,
            """{"spec":{"selector":{},"volumeClaimTemplates":[{"spec":{"accessModes":["Mine"]}}]}}"""u8);
        ObjectDefaults.Apply(value);
        var errors = new FieldFaults();
        value.CheckFields(path: null, errors);
        Assert.That(errors.All, Is.Empty);
    }

    // Defaults must be valid.
    [TestCaseSource(typeof(Scheme), nameof(Scheme.Kinds))]
    public void Check_DefaultsOfAnEmptyObject_AreNeverUnsupported(KindDescription kind)
    {
        ApiDocument value = ObjectJson.Read(kind, "{}"u8);
        ObjectDefaults.Apply(value);
        var errors = new FieldFaults();
        value.CheckFields(path: null, errors);
        Assert.That(
            errors.All.Select(error => error.Message),
            Has.None.Matches("^Unsupported value: \"[^\"]"));
    }
}
