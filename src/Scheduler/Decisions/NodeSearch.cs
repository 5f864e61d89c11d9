using System.Numerics;
using System.Runtime.InteropServices;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;

namespace Keelson.Scheduler.Decisions;

/// <summary>Collects nodes that can run a pod, from all over the cluster or a part of it.</summary>
internal sealed class NodeSearch(NodeTable nodes)
{
    /// <summary>The golden ratio: however many such steps are taken, they cover the slots evenly.</summary>
    private const double StrideShare = 0.6180339887;

    private readonly List<int> _found = [];
    private NodeFilter[] _filters = [];

    /// <summary>The number of the search that last tried each node.</summary>
    private long[] _triedIn = [];

    private long _number;
    private int _limit;

    /// <summary>Each search goes on where the last one ended, so that all nodes get their turn.</summary>
    private int _next;

    public ReadOnlySpan<int> Found => CollectionsMarshal.AsSpan(_found);

    /// <summary>The number of nodes that the filters were asked about.</summary>
    public int Tried { get; private set; }

    /// <param name="limit">The greatest number of the nodes that one <see cref="Add"/> finds.</param>
    public void Begin(NodeFilter[] filters, int limit)
    {
        Array.Resize(ref _triedIn, nodes.Objects.Length);
        _found.Clear();
        (_filters, _limit, Tried) = (filters, limit, 0);
        _number++;
    }

    /// <param name="among">Null for all nodes.</param>
    /// <returns>False if the limit ended it.</returns>
    public bool Add(NodeSubset? among)
    {
        int length = among?.Count ?? nodes.Length;
        int stride = length > _limit ? StrideOf(length) : 1;
        (int before, int left, int next) = (_found.Count, length, _next % Math.Max(1, length));
        for (; left > 0 && _found.Count - before < _limit; left--)
        {
            Try(among?[next] ?? next);
            next += next + stride < length ? stride : stride - length;
        }

        if (left > 0 && before == 0)
        {
            _next = next;
        }

        return left == 0;
    }

    /// <summary>A step that reaches every slot once. Adjacent slots are often all in one zone.</summary>
    private static int StrideOf(int length)
    {
        int stride = (int)(length * StrideShare);
        while (!BigInteger.GreatestCommonDivisor(stride, length).IsOne)
        {
            stride++;
        }

        return stride;
    }

    private void Try(int node)
    {
        if (_triedIn[node] == _number)
        {
            return;
        }

        _triedIn[node] = _number;
        Tried++;
        if (_filters.Admit(node))
        {
            _found.Add(node);
        }
    }
}
