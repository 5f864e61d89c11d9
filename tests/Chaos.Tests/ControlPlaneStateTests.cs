using Keelson.Chaos.Kubernetes;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.Clients;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: a cluster counts as recovered only if nodes, workloads, pods and containers all agree.</summary>
internal sealed class ControlPlaneStateTests
{
    private static readonly ContainerSpan Container = new("n1", "web-a", "a", TimeSpan.Zero, TimeSpan.Zero);

    [TestCaseSource(nameof(Changes))]
    public void WhatIsNotAsAskedFor_IsNamed(Func<ControlPlaneState, ControlPlaneState> change, string text) =>
        Assert.Multiple(() =>
        {
            Assert.That(Settled().FindUnsettled(), Is.Empty);
            Assert.That(change(Settled()).FindUnsettled(), Has.One.Contains(text));
        });

    private static IEnumerable<TestCaseData> Changes() =>
    [
        Editing(static state => state.Nodes[0].Status.Conditions![0].Status = "Unknown", "node n1 is not ready"),
        Editing(static state => state.Deployments[0].Spec.Replicas = 2, "wants 2 pods and has 1"),
        Editing(static state => state.Deployments[0].Metadata.Generation = 1, "ready in generation 0"),
        Editing(static state => state.Pods[0].Metadata.Labels!["release"] = "old", "0 of them of its last template"),
        Editing(static state => state.Pods[0].Status.Conditions = [], "and not ready"),
        Case(static state => state with { Running = [] }, "n1 runs 0 containers"),
        Case(static state => state with { Running = [Container, Container] }, "n1 runs 2 containers"),
        Case(static state => state with { Running = [Container, Container with { Node = "n2" }] }, "without a pod"),
    ];

    private static TestCaseData Case(Func<ControlPlaneState, ControlPlaneState> change, string text) =>
        new(change, text);

    private static TestCaseData Editing(Action<ControlPlaneState> edit, string text) => Case(
        state =>
        {
            edit(state);
            return state;
        },
        text);

    private static ControlPlaneState Settled()
    {
        Deployment web = WorkloadUser.DeploymentOf("web", 1);
        web.Status.ReadyReplicas = 1;
        var pod = new Pod
        {
            Metadata = { Name = "web-a", Uid = "a", Labels = new(web.Spec.Template.Metadata.Labels!) },
            Spec = { NodeName = "n1" },
            Status = { Conditions = [new() { Type = "Ready", Status = "True" }] },
        };
        var node = new Node
        {
            Metadata = { Name = "n1" },
            Status = { Conditions = [new() { Type = "Ready", Status = "True" }] },
        };
        return new ControlPlaneState { Nodes = [node], Deployments = [web], Pods = [pod], Running = [Container] };
    }
}
