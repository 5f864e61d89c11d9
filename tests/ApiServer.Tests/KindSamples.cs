using System.Text.Json.Nodes;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests;

/// <summary>A small valid object of every served kind, without kind, apiVersion and metadata.</summary>
internal static class KindSamples
{
    private const string Template =
        """
        {"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"name":"web","image":"web:1"}]}}
        """;

    private const string JobTemplate =
        """
        {"spec":{"restartPolicy":"Never","containers":[{"name":"job","image":"job:1"}]}}
        """;

    private const string Selector = """{"matchLabels":{"app":"web"}}""";

    private const string Subject =
        """{"kind":"User","name":"ann","apiGroup":"rbac.authorization.k8s.io"}""";

    /// <summary>By "resource" or "resource.group"; kinds that need no fields are missing.</summary>
    private static readonly Dictionary<string, string> Fields = new()
    {
        ["mutatingadmissionpolicies.admissionregistration.k8s.io"] =
            """
            {"spec":{"mutations":[{"patchType":"ApplyConfiguration","applyConfiguration":{"expression":"Object{}"}}],
              "reinvocationPolicy":"Never","matchConstraints":{"resourceRules":
              [{"apiGroups":["example.com"],"apiVersions":["v1"],"resources":["boats"],"operations":["CREATE"]}]}}}
            """,
        ["mutatingadmissionpolicybindings.admissionregistration.k8s.io"] = """{"spec":{"policyName":"sample"}}""",
        ["validatingadmissionpolicies.admissionregistration.k8s.io"] =
            """
            {"spec":{"validations":[{"expression":"true"}],"matchConstraints":{"resourceRules":
              [{"apiGroups":["example.com"],"apiVersions":["v1"],"resources":["boats"],"operations":["CREATE"]}]}}}
            """,
        ["validatingadmissionpolicybindings.admissionregistration.k8s.io"] =
            """{"spec":{"policyName":"sample","validationActions":["Deny"]}}""",
        ["configmaps"] = """{"data":{"a":"1"}}""",
        ["endpoints"] = """{"subsets":[{"addresses":[{"ip":"10.0.0.1"}],"ports":[{"port":80}]}]}""",
        ["events"] = """{"involvedObject":{"kind":"Pod","namespace":"default","name":"web"},"reason":"Started"}""",
        ["events.events.k8s.io"] =
            """
            {"eventTime":"2026-01-02T03:04:05.000006Z","reportingController":"example.com/test",
              "reportingInstance":"one","action":"Start","reason":"Started","type":"Normal",
              "regarding":{"kind":"Pod","namespace":"default","name":"web"}}
            """,
        ["limitranges"] = """{"spec":{"limits":[{"type":"Container","max":{"cpu":"2"}}]}}""",
        ["nodes"] = """{"spec":{"podCIDR":"10.1.0.0/24","podCIDRs":["10.1.0.0/24"]}}""",
        ["persistentvolumes"] =
            """
            {"spec":{"capacity":{"storage":"1Gi"},"accessModes":["ReadWriteOnce"],"hostPath":{"path":"/srv"},
              "persistentVolumeReclaimPolicy":"Retain","volumeMode":"Filesystem"}}
            """,
        ["persistentvolumeclaims"] =
            """
            {"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},
              "volumeMode":"Filesystem"}}
            """,
        ["pods"] = """{"spec":{"containers":[{"name":"web","image":"web:1"}]}}""",
        ["podtemplates"] = $$$"""{"template":{{{Template}}}}""",
        ["replicationcontrollers"] =
            $$$"""{"spec":{"replicas":1,"selector":{"app":"web"},"template":{{{Template}}}}}""",
        ["resourcequotas"] = """{"spec":{"hard":{"pods":"10"}}}""",
        ["secrets"] = """{"type":"Opaque","data":{"a":"MQ=="}}""",
        ["services"] = """{"spec":{"selector":{"app":"web"},"ports":[{"port":80}]}}""",
        ["apiservices.apiregistration.k8s.io"] =
            """{"spec":{"group":"example.com","version":"v1","groupPriorityMinimum":1,"versionPriority":1}}""",
        ["controllerrevisions.apps"] = """{"revision":1,"data":{"a":1}}""",
        ["daemonsets.apps"] = $$$"""{"spec":{"selector":{{{Selector}}},"template":{{{Template}}}}}""",
        ["deployments.apps"] = $$$"""{"spec":{"replicas":1,"selector":{{{Selector}}},"template":{{{Template}}}}}""",
        ["replicasets.apps"] = $$$"""{"spec":{"replicas":1,"selector":{{{Selector}}},"template":{{{Template}}}}}""",
        ["statefulsets.apps"] =
            $$$"""{"spec":{"replicas":1,"serviceName":"web","selector":{{{Selector}}},"template":{{{Template}}}}}""",
        ["horizontalpodautoscalers.autoscaling"] =
            """
            {"spec":{"scaleTargetRef":{"apiVersion":"apps/v1","kind":"Deployment","name":"web"},"maxReplicas":3}}
            """,
        ["cronjobs.batch"] =
            $$$"""{"spec":{"schedule":"0 * * * *","jobTemplate":{"spec":{"template":{{{JobTemplate}}} } } } }""",
        ["jobs.batch"] = $$$"""{"spec":{"template":{{{JobTemplate}}} }}""",
        ["poddisruptionbudgets.policy"] = $$$"""{"spec":{"minAvailable":1,"selector":{{{Selector}}}}}""",
        ["endpointslices.discovery.k8s.io"] =
            """{"addressType":"IPv4","endpoints":[{"addresses":["10.0.0.1"]}],"ports":[{"name":"","port":80}]}""",
        ["ingresses.networking.k8s.io"] =
            """{"spec":{"defaultBackend":{"service":{"name":"web","port":{"number":80}}}}}""",
        ["ingressclasses.networking.k8s.io"] = """{"spec":{"controller":"example.com/ingress"}}""",
        ["ipaddresses.networking.k8s.io"] =
            """{"spec":{"parentRef":{"resource":"services","namespace":"default","name":"web"}}}""",
        ["networkpolicies.networking.k8s.io"] = """{"spec":{"podSelector":{},"policyTypes":["Ingress"]}}""",
        ["servicecidrs.networking.k8s.io"] = """{"spec":{"cidrs":["10.9.0.0/16"]}}""",
        ["csidrivers.storage.k8s.io"] = """{"spec":{"attachRequired":true}}""",
        ["csinodes.storage.k8s.io"] = """{"spec":{"drivers":[{"name":"disk.example.com","nodeID":"n1"}]}}""",
        ["csistoragecapacities.storage.k8s.io"] = """{"storageClassName":"fast","capacity":"1Gi"}""",
        ["storageclasses.storage.k8s.io"] =
            """
            {"provisioner":"example.com/disk","reclaimPolicy":"Delete","volumeBindingMode":"Immediate"}
            """,
        ["volumeattachments.storage.k8s.io"] =
            """
            {"spec":{"attacher":"disk.example.com","nodeName":"n1","source":{"persistentVolumeName":"v1"}}}
            """,
        ["volumeattributesclasses.storage.k8s.io"] =
            """{"driverName":"disk.example.com","parameters":{"speed":"high"}}""",
        ["deviceclasses.resource.k8s.io"] =
            """{"spec":{"selectors":[{"cel":{"expression":"device.driver == \"gpu.example.com\""}}]}}""",
        ["resourceclaims.resource.k8s.io"] =
            """
            {"spec":{"devices":{"requests":[{"name":"gpu","exactly":{"deviceClassName":"gpu",
              "allocationMode":"ExactCount","count":1}}]}}}
            """,
        ["resourceclaimtemplates.resource.k8s.io"] =
            """
            {"spec":{"spec":{"devices":{"requests":[{"name":"gpu","exactly":{"deviceClassName":"gpu",
              "allocationMode":"ExactCount","count":1}}]}}}}
            """,
        ["resourceslices.resource.k8s.io"] =
            """
            {"spec":{"driver":"gpu.example.com","pool":{"name":"n1","generation":1,"resourceSliceCount":1},
              "nodeName":"n1","devices":[{"name":"gpu-0"}]}}
            """,
        ["certificatesigningrequests.certificates.k8s.io"] = Request(),
        ["leases.coordination.k8s.io"] = """{"spec":{"holderIdentity":"me","leaseDurationSeconds":15}}""",
        ["flowschemas.flowcontrol.apiserver.k8s.io"] =
            """
            {"spec":{"priorityLevelConfiguration":{"name":"exempt"},"matchingPrecedence":900}}
            """,
        ["prioritylevelconfigurations.flowcontrol.apiserver.k8s.io"] =
            """
            {"spec":{"type":"Limited","limited":{"nominalConcurrencyShares":5,"lendablePercent":0,
              "limitResponse":{"type":"Reject"}}}}
            """,
        ["runtimeclasses.node.k8s.io"] = """{"handler":"runc"}""",
        ["clusterroles.rbac.authorization.k8s.io"] =
            """{"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":["get"]}]}""",
        ["roles.rbac.authorization.k8s.io"] =
            """{"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":["get"]}]}""",
        ["clusterrolebindings.rbac.authorization.k8s.io"] = Binding("ClusterRole"),
        ["rolebindings.rbac.authorization.k8s.io"] = Binding("Role"),
        ["priorityclasses.scheduling.k8s.io"] = """{"value":1000,"preemptionPolicy":"PreemptLowerPriority"}""",
    };

    /// <summary>A valid name for the kind.</summary>
    public static string NameFor(KindDescription kind) => kind.Name switch
    {
        "APIService" => "v1.example.com",
        "IPAddress" => "10.9.8.7",
        "CSIDriver" => "disk.example.com",
        _ => "sample",
    };

    public static JsonObject Create(KindDescription kind)
    {
        string key = kind.Group.Length == 0 ? kind.Plural : $"{kind.Plural}.{kind.Group}";
        JsonObject value = JsonNode.Parse(Fields.GetValueOrDefault(key, "{}"))!.AsObject();
        value["apiVersion"] = kind.ApiVersion;
        value["kind"] = kind.Name;
        value["metadata"] = new JsonObject { ["name"] = NameFor(kind) };
        return value;
    }

    private static string Binding(string kind) =>
        $$$"""
        {"subjects":[{{{Subject}}}],
          "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"{{{kind}}}","name":"reader"}}
        """;

    private static string Request()
    {
        using var key = System.Security.Cryptography.ECDsa.Create();
        string request = new System.Security.Cryptography.X509Certificates.CertificateRequest(
            "CN=ann", key, System.Security.Cryptography.HashAlgorithmName.SHA256).CreateSigningRequestPem();
        string encoded = Convert.ToBase64String(System.Text.Encoding.ASCII.GetBytes(request));
        return $$$"""
        {"spec":{"request":"{{{encoded}}}","signerName":"example.com/signer","usages":["client auth"]}}
        """;
    }
}
