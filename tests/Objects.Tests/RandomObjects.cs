using System.Collections;
using System.Reflection;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Tests;

/// <summary>
/// Changes typed objects at random, as a program could. The values are few, so that they often meet again, and include
/// those that JSON does not keep.
/// </summary>
internal sealed class RandomObjects(int seed)
{
    private static readonly DateTimeOffset Noon = new(2026, 2, 28, 12, 34, 56, TimeSpan.FromHours(2));

    private static readonly Dictionary<Type, object[]> Scalars = new()
    {
        [typeof(string)] = ["", "a", "b", "TCP", "<é\"\n\\", new string('x', 200)],
        [typeof(bool)] = [false, true],
        [typeof(int)] = [0, 80, -1],
        [typeof(long)] = [0L, 1L << 40, -1L],
        [typeof(byte[])] = [Array.Empty<byte>(), new byte[] { 1 }, new byte[] { 1 }],
        [typeof(DateTimeOffset)] =
            [Noon, Noon.AddTicks(1), Noon.AddTicks(10), Noon.AddYears(-99), DateTimeOffset.MinValue],
        [typeof(IntOrString)] = [new IntOrString(0), new IntOrString(1), new IntOrString("1")],
        [typeof(Quantity)] =
            [Quantity.Of(1024), Quantity.Parse("1Ki"), Quantity.Of(1000), Quantity.Of(1000, QuantityFormat.BinarySI)],
        [typeof(RawJson)] =
            [RawJson.Parse("""{"a":1,"b":2}"""u8)!, RawJson.Parse("""{"b":2,"a":1}"""u8)!, RawJson.Parse("[1]"u8)!],
    };

    private readonly Random _random = new(seed);
    private readonly NullabilityInfoContext _nullability = new();

    /// <summary>The kinds of objects whose code is all generated.</summary>
    public static IEnumerable<KindDescription> Kinds =>
        Scheme.Kinds.Where(static kind => !kind.HasJsonByHand && ObjectJson.Read(kind, "{}"u8) is KubernetesObject);

    public static IEnumerable<PropertyInfo> FieldsOf(object value) =>
        value.GetType().GetProperties().Where(static property => property.CanWrite);

    /// <summary>An empty object, and then states that differ from the one before in many or in few places.</summary>
    public IEnumerable<KubernetesObject> StatesOf(KindDescription kind, int count)
    {
        var value = (KubernetesObject)ObjectJson.Read(kind, "{}"u8);
        for (int index = 0; index < count; index++)
        {
            yield return value;
            value = value.Clone();
            Change(value, index % 5 == 0 ? 0.5 : 0.1);
        }
    }

    private void Change(object? value, double rate)
    {
        foreach (object item in (value as IDictionary)?.Values ?? value as IList ?? Array.Empty<object>())
        {
            Change(item, rate);
        }

        foreach (PropertyInfo field in value is IFieldValues ? FieldsOf(value) : [])
        {
            if (_random.NextDouble() >= rate)
            {
                Change(field.GetValue(value), rate);
                continue;
            }

            bool isNull = _random.Next(4) == 0 && _nullability.Create(field).WriteState == NullabilityState.Nullable;
            field.SetValue(value, isNull ? null : Create(field.PropertyType));
        }
    }

    private object Create(Type type)
    {
        if (Scalars.TryGetValue(Nullable.GetUnderlyingType(type) ?? type, out object[]? choices))
        {
            return choices[_random.Next(choices.Length)];
        }

        object value = Activator.CreateInstance(type)!;
        Change(value, 0.4);
        for (int left = _random.Next(4); left > 0; left--)
        {
            (value as IList)?.Add(Create(type.GenericTypeArguments[0]));
            (value as IDictionary)?[Create(typeof(string))] = Create(type.GenericTypeArguments[1]);
        }

        return value;
    }
}
