using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>The states of the condition Terminating (apiextensions-apiserver, pkg/controller/finalizer).</summary>
internal static class DeletionProgress
{
    /// <summary>After this time the condition says that objects remain.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private const string InProgress = "InstanceDeletionInProgress";
    private const string Failed = "InstanceDeletionFailed";
    private const string Check = "InstanceDeletionCheck";

    private static readonly string[] Order = [InProgress, Failed, Check];

    public static CustomResourceDefinitionCondition Begun() =>
        Of(isTrue: true, InProgress, "CustomResource deletion is in progress");

    public static CustomResourceDefinitionCondition Failure(string error) =>
        Of(isTrue: true, Failed, $"could not issue all deletes: {error}");

    public static CustomResourceDefinitionCondition Overdue() =>
        Of(isTrue: true, Check, "could not confirm zero CustomResources remaining: context deadline exceeded");

    public static CustomResourceDefinitionCondition End(ServedDefinition one) =>
        one.OverlapsBuiltIn
            ? Of(isTrue: false, "OverlappingBuiltInResource", "instances overlap with built-in resources in storage")
            : one.Versions is null ? Of(isTrue: false, "NeverEstablished", "resource was never established")
            : Of(isTrue: false, "InstanceDeletionCompleted", "removed all instances");

    /// <summary>
    /// Unlike upstream's, the condition never goes back: each write wakes the cleaners of all servers, which could
    /// otherwise contradict each other without end.
    /// </summary>
    public static bool Advances(CustomResourceDefinition definition, CustomResourceDefinitionCondition next) =>
        Array.IndexOf(Order, DefinitionConditions.Find(definition, DefinitionConditions.Terminating)?.Reason)
        < Array.IndexOf(Order, next.Reason);

    private static CustomResourceDefinitionCondition Of(bool isTrue, string reason, string message) =>
        DefinitionConditions.Of(DefinitionConditions.Terminating, isTrue, reason, message);
}
