namespace Keelson.ApiServer.Tests;

/// <summary>
/// Objects and their rows in <c>kubectl get -o wide</c> (kubernetes, pkg/printers/internalversion: printers_test.go has
/// most of these situations).
/// </summary>
internal static class PrintedRows
{
    private const string Template = """
        "template":{"metadata":{"labels":{"a":"b"}},"spec":{"nodeSelector":{"disk":"ssd"},
        "containers":[{"name":"c1","image":"i1"},{"name":"c2","image":"i2"}]}}
        """;

    private static readonly (string Kind, string Json, string Row)[] Rows =
    [
        ("v1 ConfigMap", """ "data":{"a":"1","b":"2"},"binaryData":{"c":"AA=="} """, "web | 3 | 5m"),
        ("v1 Secret", """ "type":"Opaque","data":{"a":"AA=="} """, "web | Opaque | 1 | 5m"),
        ("v1 ServiceAccount", """ "secrets":[{"name":"a"},{"name":"b"}] """, "web | 2 | 5m"),
        ("v1 Namespace", """ "status":{"phase":"Active"} """, "web | Active | 5m"),
        ("v1 LimitRange", "{}", "web | 2025-12-31T23:55:00Z"),
        ("v1 ComponentStatus", """ "conditions":[{"type":"Healthy","status":"True","message":"ok"}] """,
            "web | Healthy | ok | "),
        ("v1 Endpoints", "{}", "web | <none> | 5m"),
        ("v1 Endpoints",
            """ "subsets":[{"addresses":[{"ip":"10.0.0.1"},{"ip":"::1"}],"ports":[{"port":80},{"port":81}]}] """,
            "web | 10.0.0.1:80,[::1]:80,10.0.0.1:81 + 1 more... | 5m"),
        ("v1 Endpoints", """ "subsets":[{"addresses":[{"ip":"10.0.0.1"}]}] """, "web | 10.0.0.1 | 5m"),
        ("v1 PodTemplate", Template, "web | c1,c2 | i1,i2 | a=b"),
        ("v1 ReplicationController",
            $$$""" "spec":{"replicas":3,"selector":{"b":"2","a":"1"},{{{Template}}} },"status":{"replicas":2} """,
            "web | 3 | 2 | 0 | 5m | c1,c2 | i1,i2 | a=1,b=2"),
        ("v1 ResourceQuota",
            """
            "status":{"hard":{"requests.cpu":"2","limits.cpu":"4","pods":"10"},"used":{"requests.cpu":"500m"}}
            """,
            "web | pods: 0/10, requests.cpu: 500m/2 | limits.cpu: 0/4 | 5m"),
        ("v1 Service",
            """ "spec":{"type":"ClusterIP","clusterIP":"10.0.0.1","ports":[{"port":80,"protocol":"TCP"}]} """,
            "web | ClusterIP | 10.0.0.1 | <none> | 80/TCP | 5m | <none>"),
        ("v1 Service",
            """
            "spec":{"type":"LoadBalancer","clusterIPs":["None"],"externalIPs":["9.9.9.9"],"selector":{"app":"web"},
            "ports":[{"port":80,"protocol":"TCP","nodePort":30080},{"port":53,"protocol":"UDP"}]},
            "status":{"loadBalancer":{"ingress":[{"ip":"3.4.5.6"},{"hostname":"a.example.com"},{"ip":"2.3.4.5"}]}}
            """,
            "web | LoadBalancer | None | 2.3.4.5,3.4.5.6,a.example.com,9.9.9.9 | 80:30080/TCP,53/UDP | 5m | app=web"),
        ("v1 Service", """ "spec":{"type":"LoadBalancer","clusterIP":"10.0.0.1"} """,
            "web | LoadBalancer | 10.0.0.1 | <pending> | <none> | 5m | <none>"),
        ("v1 Service", """ "spec":{"type":"ExternalName","externalName":"db.example.com"} """,
            "web | ExternalName | <none> | db.example.com | <none> | 5m | <none>"),
        ("v1 Node", "{}",
            "web | Unknown | <none> | 5m |  | <none> | <none> | <unknown> | <unknown> | <unknown>"),
        ("v1 Node",
            """
            {"metadata":{"labels":{"node-role.kubernetes.io/worker":"","node-role.kubernetes.io/control-plane":"",
            "kubernetes.io/role":"edge"}},"spec":{"unschedulable":true},
            "status":{"conditions":[{"type":"Ready","status":"False"}],
            "addresses":[{"type":"ExternalIP","address":"1.1.1.1"},{"type":"InternalIP","address":"10.0.0.9"}],
            "nodeInfo":{"kubeletVersion":"v1.34.0","osImage":"Linux","kernelVersion":"6.1","architecture":"arm64",
            "containerRuntimeVersion":"containerd://2.1"}}}
            """,
            "web | NotReady,SchedulingDisabled | control-plane,edge,worker | 5m | v1.34.0 | 10.0.0.9 | 1.1.1.1 | Linux "
            + "| 6.1 | containerd://2.1"),
        ("v1 PersistentVolume",
            """
            "spec":{"capacity":{"storage":"10Gi"},"accessModes":["ReadWriteMany","ReadWriteOnce"],
            "persistentVolumeReclaimPolicy":"Retain","storageClassName":"fast","volumeMode":"Filesystem",
            "claimRef":{"namespace":"default","name":"data"}},"status":{"phase":"Bound"}
            """,
            "web | 10Gi | RWO,RWX | Retain | Bound | default/data | fast | <unset> |  | 5m | Filesystem"),
        ("v1 PersistentVolumeClaim", """ "status":{"phase":"Pending","capacity":{"storage":"1Gi"}} """,
            "web | Pending |  |  |  |  | <unset> | 5m | <unset>"),
        ("v1 PersistentVolumeClaim",
            """
            {"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z","annotations":
            {"volume.beta.kubernetes.io/storage-class":"old"}},"spec":{"volumeName":"pv1","storageClassName":"new"},
            "status":{"phase":"Bound","accessModes":["ReadWriteOncePod"],"capacity":{"storage":"1Gi"}}}
            """,
            "web | Terminating | pv1 | 1Gi | RWOP | old | <unset> | 5m | <unset>"),
        ("v1 Event",
            """
            "involvedObject":{"kind":"Pod","name":"web-0","fieldPath":"spec.containers{c}"},"reason":"Pulled",
            "type":"Normal","message":" done\n","source":{"component":"kubelet","host":"n1"},"count":6,
            "firstTimestamp":"2025-12-31T22:00:00Z","lastTimestamp":"2025-12-31T23:59:00Z"
            """,
            "60s | Normal | Pulled | pod/web-0 | spec.containers{c} | kubelet, n1 | done | 120m | 6 | web"),
        ("events.k8s.io/v1 Event",
            """
            "regarding":{"kind":"Node"},"reason":"Late","type":"Warning","note":"n","reportingController":"c",
            "eventTime":"2025-12-31T23:58:00.000000Z",
            "series":{"count":4,"lastObservedTime":"2025-12-31T23:59:30.000000Z"}
            """,
            "30s | Warning | Late | node |  | c | n | 2m | 4 | web"),
        ("apps/v1 Deployment",
            $$$"""
            "spec":{"replicas":5,"selector":{"matchLabels":{"foo":"bar"}},{{{Template}}} },
            "status":{"readyReplicas":3,"updatedReplicas":2,"availableReplicas":1}
            """,
            "web | 3/5 | 2 | 1 | 5m | c1,c2 | i1,i2 | foo=bar"),
        ("apps/v1 ReplicaSet",
            $$$"""
            "spec":{"replicas":5,{{{Template}}},"selector":{"matchLabels":{"tier":"x"},"matchExpressions":[
            {"key":"app","operator":"In","values":["web","api"]},{"key":"old","operator":"DoesNotExist"},
            {"key":"new","operator":"Exists"},{"key":"zone","operator":"NotIn","values":["a"]}]}},
            "status":{"replicas":5,"readyReplicas":2}
            """,
            "web | 5 | 5 | 2 | 5m | c1,c2 | i1,i2 | app in (api,web),new,!old,tier=x,zone notin (a)"),
        ("apps/v1 StatefulSet", $$$""" "spec":{"replicas":5,{{{Template}}} },"status":{"readyReplicas":2} """,
            "web | 2/5 | 5m | c1,c2 | i1,i2"),
        ("apps/v1 DaemonSet",
            $$$"""
            "spec":{ {{{Template}}} },"status":{"currentNumberScheduled":2,"desiredNumberScheduled":3,"numberReady":1,
            "updatedNumberScheduled":2,"numberAvailable":0}
            """,
            "web | 3 | 2 | 1 | 2 | 0 | disk=ssd | 5m | c1,c2 | i1,i2 | <none>"),
        ("apps/v1 ControllerRevision",
            """
            {"metadata":{"ownerReferences":[{"apiVersion":"apps/v1","kind":"StatefulSet","name":"db","uid":"1",
            "controller":true}]},"revision":3}
            """,
            "web | statefulset.apps/db | 3 | 5m"),
        ("batch/v1 Job", $$$""" "spec":{"completions":3,{{{Template}}} },"status":{"succeeded":1} """,
            "web | Running | 1/3 |  | 5m | c1,c2 | i1,i2 | <none>"),
        ("batch/v1 Job",
            $$$"""
            "spec":{"parallelism":3,{{{Template}}} },"status":{"succeeded":1,"startTime":"2025-12-31T23:00:00Z",
            "completionTime":"2025-12-31T23:30:00Z","conditions":[{"type":"Suspended","status":"False"},
            {"type":"Complete","status":"True"}]}
            """,
            "web | Complete | 1/1 of 3 | 30m | 5m | c1,c2 | i1,i2 | <none>"),
        ("batch/v1 Job",
            $$$"""
            "spec":{ {{{Template}}} },"status":{"startTime":"2025-12-31T23:50:00Z",
            "conditions":[{"type":"FailureTarget","status":"True"}]}
            """,
            "web | FailureTarget | 0/1 | 10m | 5m | c1,c2 | i1,i2 | <none>"),
        ("batch/v1 CronJob",
            $$$"""
            "spec":{"schedule":"0/5 * * * ?","suspend":false,"timeZone":"Etc/UTC",
            "jobTemplate":{"spec":{ {{{Template}}} } } },
            "status":{"active":[{"name":"a"}],"lastScheduleTime":"2025-12-31T23:59:00Z"}
            """,
            "web | 0/5 * * * ? | Etc/UTC | False | 1 | 60s | 5m | c1,c2 | i1,i2 | <none>"),
        ("batch/v1 CronJob", """ "spec":{"schedule":"@daily"} """,
            "web | @daily | <none> | <unset> | 0 | <none> | 5m |  |  | <none>"),
        ("autoscaling/v1 HorizontalPodAutoscaler",
            """
            "spec":{"scaleTargetRef":{"kind":"Deployment","name":"api"},"maxReplicas":5,
            "targetCPUUtilizationPercentage":80},"status":{"currentReplicas":2}
            """,
            "web | Deployment/api | cpu: <unknown>/80% | <unset> | 5 | 2 | 5m"),
        ("autoscaling/v2 HorizontalPodAutoscaler",
            """
            "spec":{"scaleTargetRef":{"kind":"Deployment","name":"api"},"minReplicas":2,"maxReplicas":5,"metrics":[
            {"type":"Resource","resource":{"name":"cpu","target":{"type":"Utilization","averageUtilization":80}}},
            {"type":"External","external":{"metric":{"name":"q"},"target":{"type":"AverageValue","averageValue":"50"}}},
            {"type":"Pods","pods":{"metric":{"name":"p"},"target":{"type":"AverageValue","averageValue":"1k"}}}]},
            "status":{"currentReplicas":4,"currentMetrics":[
            {"type":"Resource","resource":{"name":"cpu","current":{"averageUtilization":20}}}]}
            """,
            "web | Deployment/api | cpu: 20%/80%, <unknown>/50 (avg) + 1 more... | 2 | 5 | 4 | 5m"),
        ("autoscaling/v2 HorizontalPodAutoscaler", """ "spec":{"scaleTargetRef":{"kind":"A","name":"b"}} """,
            "web | A/b | <none> | <unset> | 0 | 0 | 5m"),
        ("autoscaling/v1 Scale", """ "spec":{"replicas":3},"status":{"replicas":2} """, "web | 3 | 2 | 5m"),
        ("policy/v1 PodDisruptionBudget", """ "spec":{"maxUnavailable":"25%"},"status":{"disruptionsAllowed":5} """,
            "web | N/A | 25% | 5 | 5m"),
        ("policy/v1 PodDisruptionBudget", """ "spec":{"minAvailable":2} """, "web | 2 | N/A | 0 | 5m"),
        ("networking.k8s.io/v1 Ingress",
            """
            "spec":{"ingressClassName":"nginx","tls":[{}],
            "rules":[{"host":"a"},{"host":"b"},{"host":"c"},{"host":"d"}]},
            "status":{"loadBalancer":{"ingress":[{"ip":"2.3.4.5","hostname":"localhost.localdomain"}]}}
            """,
            "web | nginx | a,b,c + 1 more... | 2.3.4.5 | 80, 443 | 5m"),
        ("networking.k8s.io/v1 Ingress", """ "spec":{"rules":[{}]} """, "web | <none> | * |  | 80 | 5m"),
        ("networking.k8s.io/v1 IngressClass",
            """ "spec":{"controller":"example.com/c","parameters":{"apiGroup":"example.com","kind":"P","name":"q"}} """,
            "web | example.com/c | P.example.com/q | 5m"),
        ("networking.k8s.io/v1 NetworkPolicy", """ "spec":{"podSelector":{"matchLabels":{"a":"b"}}} """,
            "web | a=b | 5m"),
        ("networking.k8s.io/v1 IPAddress",
            """ "spec":{"parentRef":{"resource":"services","namespace":"default","name":"kubernetes"}} """,
            "web | services/default/kubernetes"),
        ("networking.k8s.io/v1 ServiceCIDR", """ "spec":{"cidrs":["10.96.0.0/16","fd00::/108"]} """,
            "web | 10.96.0.0/16,fd00::/108 | 5m"),
        ("discovery.k8s.io/v1 EndpointSlice", """ "addressType":"IPv4" """, "web | IPv4 | <unset> | <unset> | 5m"),
        ("discovery.k8s.io/v1 EndpointSlice",
            """
            "addressType":"IPv4","ports":[{"port":80},{"name":"http"},{}],
            "endpoints":[{"addresses":["1","2"]},{"addresses":["3","4","5"]}]
            """,
            "web | IPv4 | 80,http,* | 1,2,3 + 2 more... | 5m"),
        ("rbac.authorization.k8s.io/v1 RoleBinding",
            """
            "roleRef":{"kind":"Role","name":"edit"},
            "subjects":[{"kind":"User","name":"ann"},{"kind":"User","name":"bob"},
            {"kind":"Group","name":"ops"},{"kind":"ServiceAccount","namespace":"ci","name":"bot"}]
            """,
            "web | Role/edit | 5m | ann, bob | ops | ci/bot"),
        ("rbac.authorization.k8s.io/v1 ClusterRoleBinding", """ "roleRef":{"kind":"ClusterRole","name":"view"} """,
            "web | ClusterRole/view | 5m |  |  | "),
        ("certificates.k8s.io/v1 CertificateSigningRequest",
            """
            "spec":{"signerName":"example.com/s","username":"ann","expirationSeconds":7260},
            "status":{"conditions":[{"type":"Approved","status":"True"}],"certificate":"AA=="}
            """,
            "web | 5m | example.com/s | ann | 121m | Approved,Issued"),
        ("certificates.k8s.io/v1 CertificateSigningRequest", "{}", "web | 5m | <none> |  | <none> | Pending"),
        ("coordination.k8s.io/v1 Lease", """ "spec":{"holderIdentity":"n1"} """, "web | n1 | 5m"),
        ("scheduling.k8s.io/v1 PriorityClass", """ "value":7,"globalDefault":true,"preemptionPolicy":"Never" """,
            "web | 7 | true | 5m | Never"),
        ("node.k8s.io/v1 RuntimeClass", """ "handler":"runsc" """, "web | runsc | 5m"),
        ("storage.k8s.io/v1 StorageClass",
            """
            {"metadata":{"annotations":{"storageclass.kubernetes.io/is-default-class":"true"}},
            "provisioner":"example.com/p","allowVolumeExpansion":true,"volumeBindingMode":"WaitForFirstConsumer"}
            """,
            "web (default) | example.com/p | Delete | WaitForFirstConsumer | true | 5m"),
        ("storage.k8s.io/v1 VolumeAttributesClass", """ "driverName":"d" """, "web | d | 5m"),
        ("storage.k8s.io/v1 VolumeAttachment",
            """
            "spec":{"attacher":"a","nodeName":"n1","source":{"persistentVolumeName":"pv1"}},"status":{"attached":true}
            """,
            "web | a | pv1 | n1 | true | 5m"),
        ("storage.k8s.io/v1 CSIDriver", "{}", "web | true | false | false | <unset> | false | <none> | 5m"),
        ("storage.k8s.io/v1 CSIDriver",
            """
            "spec":{"attachRequired":false,"volumeLifecycleModes":["Persistent","Ephemeral"],
            "tokenRequests":[{"audience":"a"},{"audience":"b"}]}
            """,
            "web | false | false | false | a,b | false | Persistent,Ephemeral | 5m"),
        ("storage.k8s.io/v1 CSINode", """ "spec":{"drivers":[{"name":"a","nodeID":"1"}]} """, "web | 1 | 5m"),
        ("storage.k8s.io/v1 CSIStorageCapacity", """ "storageClassName":"fast" """, "web | 2025-12-31T23:55:00Z"),
        ("admissionregistration.k8s.io/v1 MutatingWebhookConfiguration", """ "webhooks":[{"name":"a"}] """,
            "web | 1 | 5m"),
        ("admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration", "{}", "web | 0 | 5m"),
        ("admissionregistration.k8s.io/v1 MutatingAdmissionPolicy",
            """ "spec":{"mutations":[{"patchType":"JSONPatch"}]} """, "web | 1 | <unset> | 5m"),
        ("admissionregistration.k8s.io/v1 MutatingAdmissionPolicyBinding",
            """ "spec":{"policyName":"p","paramRef":{"name":"settings"}} """, "web | p | */settings | 5m"),
        ("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy",
            """ "spec":{"paramKind":{"apiVersion":"v1","kind":"ConfigMap"},"validations":[{"expression":"true"}]} """,
            "web | 1 | v1/ConfigMap | 5m"),
        ("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding",
            """ "spec":{"policyName":"p","paramRef":{"name":"settings"}} """, "web | p | */settings | 5m"),
        ("flowcontrol.apiserver.k8s.io/v1 FlowSchema",
            """
            "spec":{"priorityLevelConfiguration":{"name":"exempt"},"matchingPrecedence":1,
            "distinguisherMethod":{"type":"ByUser"}},"status":{"conditions":[{"type":"Dangling","status":"False"}]}
            """,
            "web | exempt | 1 | ByUser | 5m | False"),
        ("flowcontrol.apiserver.k8s.io/v1 PriorityLevelConfiguration", """ "spec":{"type":"Exempt"} """,
            "web | Exempt | <none> | <none> | <none> | <none> | 5m"),
        ("flowcontrol.apiserver.k8s.io/v1 PriorityLevelConfiguration",
            """
            "spec":{"type":"Limited","limited":{"nominalConcurrencyShares":30,"limitResponse":{"type":"Queue",
            "queuing":{"queues":64,"handSize":6,"queueLengthLimit":50}}}}
            """,
            "web | Limited | 30 | 64 | 6 | 50 | 5m"),
        ("apiregistration.k8s.io/v1 APIService", """ "status":{"conditions":[{"type":"Available","status":"True"}]} """,
            "web | Local | True | 5m"),
        ("apiregistration.k8s.io/v1 APIService",
            """
            "spec":{"service":{"namespace":"kube-system","name":"metrics"}},
            "status":{"conditions":[{"type":"Available","status":"False","reason":"MissingEndpoints"}]}
            """,
            "web | kube-system/metrics | False (MissingEndpoints) | 5m"),
        ("resource.k8s.io/v1 ResourceClaim", "{}", "web | pending | 5m"),
        ("resource.k8s.io/v1 ResourceClaim",
            """
            {"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"},
            "status":{"allocation":{},"reservedFor":[{"resource":"pods","name":"p","uid":"1"}]}}
            """,
            "web | deleted,allocated,reserved | 5m"),
        ("resource.k8s.io/v1 ResourceSlice", """ "spec":{"nodeName":"n1","driver":"d","pool":{"name":"p"}} """,
            "web | n1 | d | p | 5m"),
    ];

    public static IEnumerable<TestCaseData> All() =>
        Rows.Select(
            (row, index) => new TestCaseData(row.Kind, row.Json, row.Row).SetArgDisplayNames(row.Kind, $"{index}"));
}
