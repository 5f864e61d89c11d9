using System.Runtime.CompilerServices;
using Keelson.Objects.Protobuf;

namespace Keelson.Objects.Tables;

/// <summary>
/// Tracks the open wrapper messages, which protobuf has around fields and JSON does not: a volume's source, for
/// example. If a message is opened twice, protobuf readers merge both parts.
/// </summary>
internal struct WrapperMessages()
{
    private int[] _numbers = [];
    private int _outer;
    private int _inner;

    /// <summary>Closes the open messages and opens others; does nothing if they are the same.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void MoveTo(int[] numbers, ref MessageWriter output)
    {
        if ((numbers.Length | _numbers.Length) != 0 && !ReferenceEquals(numbers, _numbers))
        {
            Open(numbers, ref output);
        }
    }

    private void Open(int[] numbers, ref MessageWriter output)
    {
        Close(ref output);
        Invariant.Require(numbers.Length <= 2);
        _numbers = numbers;
        _outer = numbers.Length > 0 ? output.BeginMessage(numbers[0]) : 0;
        _inner = numbers.Length > 1 ? output.BeginMessage(numbers[1]) : 0;
    }

    private readonly void Close(ref MessageWriter output)
    {
        if (_numbers.Length > 1)
        {
            output.EndMessage(_inner);
        }

        if (_numbers.Length > 0)
        {
            output.EndMessage(_outer);
        }
    }
}
