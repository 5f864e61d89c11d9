using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Tests;

/// <summary>Parts of the specs of pods that other pods or their volumes keep from nodes, and those volumes.</summary>
internal static class RefusedPods
{
    public const string Host = "kubernetes.io/hostname";
    public const string Zone = "topology.kubernetes.io/zone";

    private const string Driver = "disk.example.org";

    private static readonly StorageClass Class = Samples.Read<StorageClass>($$"""
        {'provisioner':'{{Driver}}','volumeBindingMode':'WaitForFirstConsumer',
        'allowedTopologies':[{'matchLabelExpressions':[{'key':'{{Zone}}','values':['9']}]}]}
        """);

    /// <summary>
    /// A claim's name says what it is: "zone.1.a" is bound in the zone 1, "host.n1.a" on the node n1, "only.1.a" is for
    /// one pod at a time, and "new.9.a" waits for a node in the zone 9. Each node takes two volumes.
    /// </summary>
    public static StorageLookup Storage { get; } = new()
    {
        Claim = static key => new PersistentVolumeClaim
        {
            Metadata =
            {
                Namespace = key.Namespace,
                Name = key.Name,
                Annotations = new() { [VolumeMatching.CompletedAnnotation] = "yes" },
            },
            Spec =
            {
                StorageClassName = "disks",
                VolumeName = key.Name.Split('.')[0] == "new" ? "" : key.Name,
                AccessModes = [key.Name.Split('.')[0] == "only" ? "ReadWriteOncePod" : "ReadWriteMany"],
            },
        },
        Volume = static name => name.Split('.') is not [var sort, var place, _] ? null
            : Samples.Read<PersistentVolume>($$"""
                {'spec':{'csi':{'driver':'{{Driver}}','volumeHandle':'{{name}}'},'nodeAffinity':{'required':{
                'nodeSelectorTerms':[{'matchExpressions':[
                {'key':'{{(sort == "host" ? Host : Zone)}}','operator':'In','values':['{{place}}']}]}]} } } }
                """),
        Class = static _ => Class,
        DriversOn = static _ => new CSINode
        {
            Spec = { Drivers = [new() { Name = Driver, Allocatable = new() { Count = 2 } }] },
        },
    };

    public static string Claiming(string claim) =>
        $"'volumes':[{{'name':'data','persistentVolumeClaim':{{'claimName':'{claim}'}}}}]";

    /// <param name="sort">podAffinity or podAntiAffinity.</param>
    public static string Requiring(string sort, string key, string app) => $$"""
        'affinity':{'{{sort}}':{'requiredDuringSchedulingIgnoredDuringExecution':[
        {'topologyKey':'{{key}}','labelSelector':{'matchLabels':{'app':'{{app}}'} } }]} }
        """;

    public static string Spreading(string key, string app, int domainsMin = 1) => $$"""
        'topologySpreadConstraints':[{'maxSkew':1,'whenUnsatisfiable':'DoNotSchedule','minDomains':{{domainsMin}},
        'topologyKey':'{{key}}','labelSelector':{'matchLabels':{'app':'{{app}}'} } }]
        """;
}
