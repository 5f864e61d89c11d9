using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: stored objects are served with today's defaults, whoever wrote them and when.</summary>
public sealed class StorageCodecTests
{
    private static readonly Revision Changed = new(7);

    private readonly StorageCodec _codec = new(ReplicaSet.Definition);

    [Test]
    public void Serve_OlderShape_HasTodaysDefaults()
    {
        byte[] stored = Encoding.UTF8.GetBytes(
            """{"shape":"00000000","kind":"ReplicaSet","apiVersion":"apps/v1","metadata":{"name":"a"},"spec":{}}""");
        AssertIsCompleted(stored);
    }

    [Test]
    public void Serve_ProtobufOfKubeApiserver_HasTodaysDefaults()
    {
        var output = new ProtoBuffer();
        ObjectProtobuf.Write(output, new ReplicaSet { Metadata = { Name = "a" } });
        AssertIsCompleted(output.Written);
    }

    // The missing default stays missing, which proves that the object was not decoded.
    [Test]
    public void Serve_TodaysShape_IsACopyWithoutTheShape()
    {
        ReadOnlyMemory<byte> stored = StorageCodec.Encode(new ReplicaSet { Metadata = { Name = "a" } });
        string head = $$"""{"shape":"{{ReplicaSet.Definition.Shape}}","kind":""";
        Assert.That(Encoding.UTF8.GetString(stored.Span), Does.StartWith(head));
        string served = Serve(stored.Span);
        Assert.That(served, Does.StartWith(
            """{"kind":"ReplicaSet","apiVersion":"apps/v1","metadata":{"resourceVersion":"7","name":"a"}"""));
        Assert.That(served, Does.Not.Contain("replicas\":1"));
    }

    [Test]
    public void Serve_WhatWasOnlyTried_HasNoVersion()
    {
        var tried = new ReplicaSet { Metadata = { Name = "a" } };
        ReadOnlyMemory<byte> stored = StorageCodec.Encode(tried);
        Assert.That(Serve(stored.Span, default), Does.Contain("""{"name":"a"}"""));
        Assert.That(_codec.Decode(stored.Span, default).Metadata.ResourceVersion, Is.Empty);
    }

    private void AssertIsCompleted(ReadOnlySpan<byte> stored)
    {
        JsonNode served = JsonNode.Parse(Serve(stored))!;
        var decoded = (ReplicaSet)_codec.Decode(stored, Changed);
        Assert.Multiple(() =>
        {
            Assert.That((int?)served["spec"]!["replicas"], Is.EqualTo(1));
            Assert.That((string?)served["metadata"]!["resourceVersion"], Is.EqualTo("7"));
            Assert.That(served["shape"], Is.Null);
            Assert.That(decoded.Spec.Replicas, Is.EqualTo(1));
        });
    }

    private string Serve(ReadOnlySpan<byte> stored) => Serve(stored, Changed);

    private string Serve(ReadOnlySpan<byte> stored, Revision revision)
    {
        var output = new PooledBuffer();
        _codec.Serve(new JsonWriter(output), stored, revision);
        return Encoding.UTF8.GetString(output.Written);
    }
}
