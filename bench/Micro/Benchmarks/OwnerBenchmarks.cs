using System.Text;
using BenchmarkDotNet.Attributes;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Micro.Benchmarks;

/// <summary>
/// What managedFields add to an update of a pod's status: from the stored bytes to the next ones, without the request,
/// the rules and the store.
/// </summary>
public class OwnerBenchmarks
{
    private readonly WriteRequest _request = new(new ServedKind(Pod.Definition, ObjectStrategy.Default), "default", "p")
    {
        Subresource = "status",
        Manager = "kubelet",
        Cancellation = default,
    };

    private readonly ReadOnlyMemory<byte> _managed = Store(hasOwners: true);
    private readonly ReadOnlyMemory<byte> _plain = Store(hasOwners: false);

    [Benchmark]
    public ValueTask<int> UpdateManagedPodAsync() => UpdateAsync(_managed);

    [Benchmark]
    public ValueTask<int> UpdatePodWithoutOwnersAsync() => UpdateAsync(_plain);

    private static ReadOnlyMemory<byte> Store(bool hasOwners)
    {
        var pod = (Pod)ObjectJson.Read(
            Pod.Definition, Encoding.UTF8.GetBytes(PodSample.Json.Replace("NAME", "p", StringComparison.Ordinal)));
        ObjectDefaults.Apply(pod);
        if (!hasOwners)
        {
            pod.Metadata.ManagedFields = null;
        }

        return StorageCodec.Encode(pod);
    }

    private static Pod Change(Pod before)
    {
        Pod pod = before.Clone();
        pod.Status.Conditions![1].Status = "False";
        return pod;
    }

    private async ValueTask<int> UpdateAsync(ReadOnlyMemory<byte> stored)
    {
        var intent = new WriteIntent { Change = static pod => Change((Pod)pod) };
        KubernetesObject before = _request.Kind.Codec.Decode(stored.Span, default);
        return StorageCodec.Encode((await new WriteDraft(intent, _request, default).MakeAsync(before)).Value!).Length;
    }
}
